import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { calico, containersOf } from "../../../components/addons/calico";
import { cilium } from "../../../components/addons/cilium";
import { flannel } from "../../../components/addons/flannel";
import { checkPodRanges } from "../../../components/addons/podRanges";
import { knownAddresses } from "../../../components/cluster/lateAddresses";
import { hostSettings, proxySettings } from "../../../components/hostFiles/hostSettings";
import { initConfiguration } from "../../../components/hostFiles/kubeadmConfiguration";
import { backEndOf } from "../../../components/hostFiles/nginxConfiguration";
import { placesOf } from "../../../components/hostFiles/places";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { changeMistakes, changeWarnings, settingsRecord } from "../../../config/settingChanges";
import { valueAt } from "../../../config/validation/settingPath";
import { calicoLike } from "../../support/addonFiles";
import { dualStackCluster, withNodeMask } from "../../support/configs/dualStack";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("a dual-stack cluster", () => {
    const planOf = (changes?: Partial<ClusterConfig>) => planCluster(dualStackCluster(changes));
    const plan = planOf();
    const [m1] = plan.masters;

    it("gives kubelet both addresses, and keeps the control plane and the virtual IP address on IPv4", () => {
        assert.match(initConfiguration(plan, m1), /node-ip\n *value: "?192.0.2.11,2001:db8::11"?\n/);
        assert.match(initConfiguration(plan, m1), /advertiseAddress: "?192.0.2.11"?\n/);
        assert.equal(backEndOf(m1).address, "192.0.2.11");
        const [balancer] = placesOf(planOf({ loadBalancer: undefined, virtualIp: { address: "192.0.2.100" } }));
        assert.match(balancer.settings, /^OWN_ADDRESS='192.0.2.11'$/m);
    });

    it("tells its hosts both addresses, and an IPv4 cluster nothing new", () => {
        assert.match(hostSettings("m1", "master", plan, m1).content, /^DUAL_STACK_IPS='192.0.2.11,2001:db8::11'$/m);
        const ipv4 = planCluster(smallCluster({ masters: [{ name: "m1", host: "m1.example", nodeIp: "192.0.2.11" }] }));
        assert.doesNotMatch(hostSettings("m1", "master", ipv4, ipv4.masters[0]).content, /DUAL_STACK_IPS/);
    });

    it("has both addresses in a kubelet's serving certificate", async () => {
        const kubeadm = { kubeletConfiguration: { serverTLSBootstrap: true } };
        const join = (await register(["c", dualStackCluster({ kubeadm })])).find(({ name }) => name === "c-w1-join");
        const [, pem] = /kubelet-server.pem\\n(.*?)#end/.exec(JSON.stringify(join?.inputs.stdin)) ?? [];
        assert.equal(
            new X509Certificate(pem.replaceAll("\\n", "\n")).subjectAltName,
            "DNS:w1, IP Address:192.0.2.21, IP Address:2001:DB8:0:0:0:0:0:21",
        );
    });

    it("knows a node by its IPv6 address in the endpoint and as the load balancer's host", () => {
        assert.throws(() => planOf({ loadBalancer: undefined, endpoint: "[2001:db8::21]:6443" }), /is worker w1/);
        assert.throws(
            () => planOf({ loadBalancer: { host: "2001:db8::11", hostKey } }),
            /is used by the API server of master m1/,
        );
    });

    it("does not warn of an IPv4 endpoint for a load balancer that SSH reaches over IPv6", () => {
        const { warnings } = planOf({ loadBalancer: { host: "2001:db8::10", hostKey }, endpoint: "192.0.2.10:6443" });
        assert.doesNotMatch(warnings.join(), /cluster\.endpoint/);
    });

    it("reaches all its networks without a proxy", () => {
        const { NO_PROXY } = proxySettings(planOf({ proxy: { https: "http://proxy.example:3128" } }));
        assert.match(NO_PROXY, /,10.244.0.0\/16,fd00:10:244::\/56,10.96.0.0\/12,fd00:10:96::\/112,/);
    });

    it("neither gains nor loses a family, and warns of another size of the nodes' networks", () => {
        const ipv4 = planCluster(smallCluster());
        const paths = ["cluster.network.podSubnet", "cluster.network.serviceSubnet"];
        for (const [from, to] of [
            [plan, ipv4],
            [ipv4, plan],
        ]) {
            assert.deepEqual(
                changeMistakes(settingsRecord(from), to).map(({ path }) => path),
                paths,
            );
        }
        assert.match(
            changeWarnings(settingsRecord(plan), planOf({ kubeadm: withNodeMask("72") })).join(),
            /-ipv6 only/,
        );
    });

    it("can be previewed before the addresses of its machines are known", async () => {
        const nodeIp = pulumi.runtime.unknownValue;
        const { masters, workers = [], ...rest } = dualStackCluster();
        const late = { ...rest, masters: [{ ...masters[0], nodeIp }], workers: [{ ...workers[0], nodeIp }] };
        const { machines: _, ownMachines: __, ...known } = (await knownAddresses(late)).known;
        assert.match(String(planCluster(known as ClusterConfig).workers[0].nodeIp), /^198\.18\.[\d.]+,2001:2::\d$/);
    });

    it("warns of an add-on's own IPv6 range, and refuses one that contains a host", () => {
        const warnings = (ipv6: string, to = plan) =>
            checkPodRanges(to, flannel({ podSubnet: `10.244.0.0/16,${ipv6}`, pluginOnHosts: true }), true);
        assert.deepEqual(warnings("FD00:10:244:0::/56"), []);
        assert.deepEqual(warnings("fd01::/56", planCluster(smallCluster())), []);
        assert.match(warnings("fd01::/56").join(), /addresses from fd01::\/56, but/);
        assert.throws(() => warnings("2001:db8::/56"), /contains the host 2001:db8::11/);
    });

    it("gives Calico a pool of each family, and lets its CNI plugin assign both", () => {
        const { items } = JSON.parse(
            calicoLike("vxlan", { CALICO_IPV6POOL_VXLAN: "CrossSubnet", FELIX_IPV6SUPPORT: "false" }),
        );
        items[0].data.cni_network_config = '{ "mtu": __CNI_MTU__, "ipam": {\n "type": "calico-ipam"\n } }';
        const objects = calico(items, plan.network);
        const [{ env = [] }] = objects.flatMap(containersOf);
        assert.deepEqual(Object.fromEntries(env.map(({ name, value }) => [name, value])), {
            CALICO_IPV4POOL_CIDR: "10.244.0.0/16",
            IP_AUTODETECTION_METHOD: "kubernetes-internal-ip",
            CALICO_IPV6POOL_CIDR: "fd00:10:244::/56",
            CALICO_IPV6POOL_NAT_OUTGOING: "true",
            CALICO_IPV6POOL_VXLAN: "Always",
            IP6: "autodetect",
            IP6_AUTODETECTION_METHOD: "kubernetes-internal-ip",
            FELIX_IPV6SUPPORT: "true",
        });
        const text = String(valueAt(objects[0], ["data", "cni_network_config"]));
        assert.deepEqual(JSON.parse(text.replace("__CNI_MTU__", "0")).ipam, {
            type: "calico-ipam",
            assign_ipv6: "true",
        });
    });

    it("gives Cilium a network of each family", () => {
        const { values } = cilium(planOf({ network: { cni: "cilium", cniValues: { routingMode: "native" } } }));
        assert.deepEqual(
            [values.ipv6, values.ipv4NativeRoutingCIDR, values.ipv6NativeRoutingCIDR],
            [{ enabled: true }, "10.244.0.0/16", "fd00:10:244::/56"],
        );
        assert.deepEqual(valueAt(values, ["ipam", "operator"]), {
            clusterPoolIPv4PodCIDRList: ["10.244.0.0/16"],
            clusterPoolIPv6PodCIDRList: ["fd00:10:244::/56"],
            clusterPoolIPv6MaskSize: 72,
        });
    });
});
