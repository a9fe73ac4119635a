import { strict as assert } from "node:assert";
import { merge } from "../../../config/defaults/merge";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { LabCluster } from "./labCluster";

type EtcdHosts = Extract<NonNullable<ClusterConfig["etcd"]>, { topology: "external" }>["hosts"];

/** A cluster with external etcd. Its fields have what `declare` has configured last. */
export class ExternalEtcdCluster extends LabCluster {
    masters: string[] = [];
    members: string[] = [];
    workers = ["w1"];

    /** e4 and e5 run on the lab's hosts m4 and m5, because the lab has only three hosts for etcd. */
    declare(
        wantedMasters: string[],
        wantedMembers: string[],
        particulars: Record<string, Partial<EtcdHosts[number]>> = {},
        kubeadm: ClusterConfig["kubeadm"] = {},
    ): void {
        const hosts = wantedMembers.map((name) => ({ name, host: this.addressOf(name), ...particulars[name] }));
        const config = this.config(wantedMasters, this.workers, { etcd: { topology: "external", hosts } });
        this.stack.configure({ cluster: { ...config, kubeadm: merge(config.kubeadm ?? {}, kubeadm) } });
        this.masters = wantedMasters;
        this.members = wantedMembers;
    }

    declareWithout(member: string): void {
        this.declare(
            this.masters,
            this.members.filter((name) => name !== member),
        );
    }

    /**
     * The first request that an API server sends to a dead member waits for up to 40 s (keepalive of its etcd client). It
     * sends its requests to one member after another.
     */
    useAllMembers(): void {
        const reads = Array(2 * this.members.length).fill("kube-root-ca.crt");
        for (const master of this.masters) {
            const server = `--server=https://${this.lab.host(master).address}:6443`;
            this.kubectl("get", "configmaps", ...reads, server, "--request-timeout=60s");
        }
    }

    labHost(member: string): string {
        return member === "e4" ? "m4" : member === "e5" ? "m5" : member;
    }

    addressOf(member: string): string {
        return this.lab.host(this.labHost(member)).address;
    }

    /** Checks the Nodes, the etcd members, and the etcd endpoints that the API servers and kubeadm use. */
    async consistsAsDeclared(): Promise<void> {
        assert.deepEqual(this.readyNodes(), [...this.masters, ...this.workers]);
        assert.deepEqual(await this.etcdMembers("e2"), this.members.map((name) => `${name} started`).sort());
        const wanted = this.members.map((name) => `https://${this.addressOf(name)}:2379`).sort();
        for (const master of this.masters) {
            assert.equal(await this.askedBy(master), wanted.join(","), master);
        }
        const kubeadmConfig = ["configmap", "kubeadm-config", "--namespace=kube-system"];
        const config = this.kubectl("get", ...kubeadmConfig, "--output=jsonpath={.data.ClusterConfiguration}");
        const listed = [...config.matchAll(/- (https:\/\/[\d.]+:2379)/g)].map(([, endpoint]) => endpoint);
        assert.deepEqual([...new Set(listed)].sort(), wanted);
    }

    /** etcd endpoints of a master's API server, read from its process, because its Pod may be outdated for a while. */
    async askedBy(master: string): Promise<string> {
        const { stdout } = await this.lab.ssh(
            master,
            "tr '\\0' '\\n' </proc/$(pgrep -x kube-apiserver)/cmdline | sed -n 's/^--etcd-servers=//p'",
        );
        return stdout.trim();
    }
}
