# shellcheck shell=bash
# Pods that share a port with the load balancer on their node. One in the host's network cannot listen there, and a `hostPort`
# takes nginx's connections. containerd is asked, because such a pod may keep the endpoint from working.

# check_taken_ports PORTS: prints one finding for each pod and port. A container that cannot listen has usually ended.
# Source: kubelet, containerPortsLabel in pkg/kubelet/kuberuntime/labels.go
check_taken_ports() {
  local sandboxes pod port
  sandboxes=$(timeout 10 crictl pods --state ready --quiet | paste -sd ' ')
  timeout 10 crictl ps --all --verbose | awk -v wanted=" $1 " -v ready=" $sandboxes " '
    $1 == "PodID:" { is_ready = index(ready, " " $2 " ") }
    $1 == "io.kubernetes.pod.name" { name = $3 }
    $1 == "io.kubernetes.pod.namespace" { namespace = $3 }
    $1 == "io.kubernetes.container.ports" && is_ready {
      for (i = split($3, ports, "}"); i > 0; i--) {
        if (ports[i] !~ /"protocol":"TCP"/ || !sub(/.*"hostPort":/, "", ports[i])) continue
        if (index(wanted, " " int(ports[i]) " ")) print namespace "/" name, int(ports[i])
      }
    }' | sort -u | while read -r pod port; do
    finding red "the pod $pod takes port $port of this host, which the load balancer needs" \
      "give it a NodePort Service or another port, or keep it off the load balancers with a nodeSelector"
  done
}
