import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { LabCluster } from "./labCluster";

/** Files of other programs in folders that kubeadm empties. They must never be deleted. */
const ofOthers: Record<string, string[]> = {
    m1: ["/etc/kubernetes/manifests/.kube-vip.yaml", "/var/lib/cni/networks/podman/last_reserved_ip.0"],
    m4: ["/etc/cni/net.d/87-podman.conflist.disabled"],
    w2: ["/var/lib/etcd/default/member/snap/db", "/etc/cni/net.d/87-podman.conflist.disabled"],
};

const place = (files: string[]) =>
    files.map((file) => `mkdir -p "$(dirname ${file})" && echo precious >${file}`).join(" && ");

export type Masters = ClusterConfig["masters"];

export const five = ["m1", "m2", "m3", "m4", "m5"];
export const workers = ["w1", "w2"];

/** A cluster for tests that add and remove nodes. Some of its hosts have files of other programs. */
export class ScalingCluster extends LabCluster {
    async create(masters: string[], workerNames = workers): Promise<void> {
        await this.lab.up(["lb", ...five, ...workers]);
        await Promise.all(Object.keys(ofOthers).map((name) => this.lab.ssh(name, place(ofOthers[name]))));
        this.declare(masters, {}, workerNames);
        this.stack.upOrThrow();
        await this.consistsOf(masters, workerNames);
    }

    async hasFilesOfOthers(names = Object.keys(ofOthers)): Promise<void> {
        for (const name of names) {
            const files = ofOthers[name];
            const { stdout } = await this.lab.ssh(name, `cat ${files.join(" ")}`);
            assert.equal(stdout, "precious\n".repeat(files.length), name);
        }
    }

    /** Configures these hosts. `particulars` are additional settings of some hosts, by name. */
    declare(
        masters: string[],
        particulars: Record<string, Partial<Masters[number]>> = {},
        workerNames = workers,
        changes: Partial<ClusterConfig> = {},
    ): void {
        const config = this.config(masters, workerNames, changes);
        const withParticulars = (hosts: Masters = []) => hosts.map((host) => ({ ...host, ...particulars[host.name] }));
        this.stack.configure({
            cluster: {
                ...config,
                masters: withParticulars(config.masters),
                workers: withParticulars(config.workers),
            },
        });
    }

    /**
     * Checks that `pulumi up` with these masters fails with this message, and changes no backends, etcd members or
     * Nodes.
     */
    async refusesAndTouchesNothing(masters: string[], words: RegExp, workerNames = workers): Promise<void> {
        const state = async () => ({
            backEnds: await this.backEnds(),
            members: await this.etcdMembers("m1"),
            nodes: this.kubectl("get", "nodes", "--output=name"),
        });
        const before = await state();
        this.declare(masters, {}, workerNames);
        const { status, output } = this.stack.up();
        assert.notEqual(status, 0);
        assert.match(output, words);
        assert.deepEqual(await state(), before);
    }
}
