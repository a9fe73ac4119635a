name: openstack
description: Instances in OpenStack and a cluster on them
runtime:
  name: nodejs
  options:
    typescript: true
