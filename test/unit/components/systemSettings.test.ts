import { strict as assert } from "node:assert";
import { placesOf } from "../../../components/hostFiles/places";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { dualStackCluster } from "../../support/configs/dualStack";
import { hostKey } from "../../support/configs/examples";

const host = (name: string, number: number) => ({ name, host: `192.0.2.${number}`, hostKey });
const plain: ClusterConfig = {
    kubernetesVersion: "1.37.2",
    virtualIp: { address: "192.0.2.100", interface: "eth1" },
    masters: [host("m1", 11)],
    workers: [host("w1", 21)],
};

/** The value of a variable, by the name of each host that has it. */
function values(variable: string, changes: Partial<ClusterConfig>): Record<string, string> {
    return Object.fromEntries(
        placesOf(planCluster({ ...plain, ...changes })).flatMap(({ name, settings }) => {
            const value = new RegExp(`^${variable}='(.*)'$`, "m").exec(settings)?.[1];
            return value === undefined ? [] : [[name, value]];
        }),
    );
}

const openings = (changes: Partial<ClusterConfig> = {}) =>
    values("FIREWALL_OPENINGS", { firewall: "open", ...changes });

describe("settings for the firewall, SELinux and NetworkManager", () => {
    it("add nothing to a host's file if the configuration lacks them", () => {
        assert.deepEqual(values("(?:FIREWALL|SELINUX|NETWORK_MANAGER|\\w+_RPM)\\w*", {}), {});
        assert.deepEqual(openings({ firewall: "keep" }), {});
    });

    it("open what each role needs", () => {
        const ofNode = "10250/tcp 10256/tcp 30000-32767/tcp 30000-32767/udp 8472/udp 10.244.0.0/16";
        assert.deepEqual(openings(), {
            "m1-lb": "8443/tcp vrrp",
            m1: `6443/tcp 2379/tcp 2380/tcp ${ofNode}`,
            w1: ofNode,
        });
        const external = openings({ etcd: { topology: "external", hosts: [host("e1", 31)] } });
        assert.deepEqual([external.m1, external.e1], [`6443/tcp ${ofNode}`, "2379/tcp 2380/tcp"]);
        assert.equal(values("FIREWALL_PLACES", { firewall: "open" })["m1-lb"], "192.0.2.11 eth1");
    });

    it("open the ports of the network add-on, and warn if they are not known", () => {
        assert.match(openings({ network: { cni: "cilium" } }).w1, / 8472\/udp 4240\/tcp /);
        const { warnings } = planCluster({ ...plain, firewall: "open", network: { cni: "none" } });
        assert.ok(warnings.some((words) => words.includes("does not know the ports")));
    });

    const warningsOf = (changes: Partial<ClusterConfig>) =>
        planCluster({ ...plain, firewall: "open", ...changes })
            .warnings.filter((words) => words.startsWith("cluster.firewall"))
            .join("\n");

    it("warn of settings that may give the add-on other ports", () => {
        const of = (network: ClusterConfig["network"]) => warningsOf({ network });
        assert.match(of({ cni: "calico", cniSource: "https://example.com/calico.yaml" }), /network\.cniSource/);
        assert.match(of({ cni: "calico", cniEnv: { FELIX_WIREGUARDENABLED: "true" } }), /cniEnv\.FELIX_WIREGUARD/);
        assert.match(of({ cni: "cilium", cniValues: { tunnelProtocol: "geneve" } }), /cniValues\.tunnelProtocol/);
        assert.equal(of({ cni: "calico", cniEnv: { FELIX_VXLANMTU: "1400" } }), "");
        assert.equal(of({ cni: "cilium", cniValues: { MTU: 1400 } }), "");
    });

    it("warn of NodePorts below 30000, which open the ports of other programs", () => {
        const of = (value: string) => {
            const apiServer = { extraArgs: [{ name: "service-node-port-range", value }] };
            return warningsOf({ kubeadm: { clusterConfiguration: { apiServer } } });
        };
        assert.match(of("80-32767"), /80-32767.*other programs/);
        assert.equal(of("30000-40000"), "");
    });

    it("open both networks of pods with dual stack, in the form in which ufw lists them", () => {
        const network = { podSubnet: "10.244.0.0/16,FD00:10:244:0::/56" };
        const places = placesOf(planCluster(dualStackCluster({ network, firewall: "open" })));
        const { settings } = places[places.length - 1];
        assert.match(settings, / 10.244.0.0\/16 fd00:10:244::\/56'\nFIREWALL_PLACES='192.0.2.21'/);
    });

    it("open the API server's range of NodePorts, in each of its forms", () => {
        const range = (value: string) => {
            const apiServer = { extraArgs: [{ name: "service-node-port-range", value }] };
            return openings({ kubeadm: { clusterConfiguration: { apiServer } } }).w1.split(" ")[2];
        };
        assert.deepEqual(["20000-20100", "20000+100", "20000"].map(range), [
            "20000-20100/tcp",
            "20000-20100/tcp",
            "20000/tcp",
        ]);
    });

    it("refuse an rpm repository of another minor version", () => {
        const url = "https://mirror.example.com/core:/stable:/v1.36/rpm/";
        const packages = { source: "apt", rpm: { kubernetes: { url, keyUrl: `${url}key` } } } as const;
        assert.throws(() => planCluster({ ...plain, packages }), /packages\.rpm\.kubernetes\.url.*contains 1\.36\.x/s);
    });
});
