// A highly available cluster. docs/own-program.md says how to create the SDK that this program imports.
package main

import (
	kubeadmha "example.com/pulumi-kubeadm-ha/sdk/go/kubeadm-ha"
	"github.com/pulumi/pulumi/sdk/v3/go/pulumi"
)

func main() {
	pulumi.Run(cluster)
}

func cluster(ctx *pulumi.Context) error {
	node := func(name, host string) kubeadmha.NodeInput {
		return kubeadmha.NodeArgs{Name: pulumi.String(name), Host: pulumi.String(host)}
	}
	balancer := kubeadmha.NamedLoadBalancerArgs{Name: pulumi.String("lb"), Host: pulumi.String("192.0.2.10")}
	prod, err := kubeadmha.NewCluster(ctx, "prod", &kubeadmha.ClusterArgs{
		KubernetesVersion: pulumi.String("1.37.2"),
		Ssh:               kubeadmha.SshArgs{User: pulumi.String("ops"), KnownHosts: pulumi.String("./known_hosts")},
		LoadBalancers:     kubeadmha.NamedLoadBalancerArray{balancer},
		Masters:           kubeadmha.NodeArray{node("m1", "192.0.2.11"), node("m2", "192.0.2.12"), node("m3", "192.0.2.13")},
		Workers:           kubeadmha.NodeArray{node("w1", "192.0.2.21")},
	})
	if err != nil {
		return err
	}
	ctx.Export("kubeconfig", prod.Kubeconfig)
	return nil
}
