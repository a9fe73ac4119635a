"""A highly available cluster. docs/own-program.md says how to create the SDK that this program imports."""

import pulumi
import pulumi_kubeadm_ha as kubeadm_ha

cluster = kubeadm_ha.Cluster(
    "prod",
    kubernetes_version="1.37.2",
    ssh={"user": "ops", "known_hosts": "./known_hosts"},
    load_balancers=[{"name": "lb", "host": "192.0.2.10"}],
    masters=[{"name": f"m{number}", "host": f"192.0.2.1{number}"} for number in (1, 2, 3)],
    workers=[{"name": "w1", "host": "192.0.2.21"}],
)
pulumi.export("kubeconfig", cluster.kubeconfig)
