// Kubernetes' cloud controllers over a fake cloud, after sample/basic_main.go of k8s.io/cloud-provider.
// The cloud's machines are the keys of the ConfigMap kube-system/machines, and their addresses are its values.
package main

import (
	"context"
	"net"
	"os"
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/app"
	"k8s.io/cloud-provider/app/config"
	"k8s.io/cloud-provider/fake"
	"k8s.io/cloud-provider/names"
	"k8s.io/cloud-provider/options"
	"k8s.io/component-base/cli"
	cliflag "k8s.io/component-base/cli/flag"
	"k8s.io/klog/v2"
)

func main() {
	flags, err := options.NewCloudControllerManagerOptions()
	if err != nil {
		klog.Fatal(err)
	}
	os.Exit(cli.Run(app.NewCloudControllerManagerCommand(flags, newCloud, app.DefaultInitFuncConstructors,
		names.CCMControllerAliases(), cliflag.NamedFlagSets{}, wait.NeverStop)))
}

// cloud has upstream's fake load balancers, and machines of its own.
type cloud struct {
	*fake.Cloud
	client kubernetes.Interface
}

func newCloud(settings *config.CompletedConfig) cloudprovider.Interface {
	return &cloud{
		Cloud:  &fake.Cloud{ExternalIP: net.ParseIP("192.0.2.80"), EnsureCallCb: logBackends, UpdateCallCb: logBackends},
		client: settings.Client,
	}
}

func logBackends(call fake.UpdateBalancerCall) {
	var nodes []string
	for _, node := range call.Hosts {
		nodes = append(nodes, node.Name)
	}
	slices.Sort(nodes)
	klog.Infof("backends of %s: %v", call.Service.Name, nodes)
}

func (c *cloud) InstancesV2() (cloudprovider.InstancesV2, bool) {
	return c, true
}

func (c *cloud) InstanceExists(ctx context.Context, node *v1.Node) (bool, error) {
	address, err := c.addressOf(ctx, node)
	return address != "", err
}

func (c *cloud) InstanceMetadata(ctx context.Context, node *v1.Node) (*cloudprovider.InstanceMetadata, error) {
	address, err := c.addressOf(ctx, node)
	if err != nil {
		return nil, err
	}
	if address == "" {
		return nil, cloudprovider.InstanceNotFound
	}
	return &cloudprovider.InstanceMetadata{
		ProviderID:    "example://" + node.Name,
		Zone:          "lab",
		NodeAddresses: []v1.NodeAddress{{Type: v1.NodeInternalIP, Address: address}},
	}, nil
}

func (c *cloud) addressOf(ctx context.Context, node *v1.Node) (string, error) {
	machines, err := c.client.CoreV1().ConfigMaps(metav1.NamespaceSystem).Get(ctx, "machines", metav1.GetOptions{})
	if err != nil {
		return "", err
	}
	return machines.Data[node.Name], nil
}
