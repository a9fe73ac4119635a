import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../lab/run";
import { usePackage } from "../test/support/engine/projects";
import { UserCluster } from "../test/support/lab/userCluster";
import { kubectlPath } from "../toolchain/locate";
import { ByHand } from "./byHand";
import { plainPulumi } from "./engine";
import { type Span, spansOf } from "./stepLog";

export const threeMasters = ["m1", "m2", "m3"];
export const twoWorkers = ["w1", "w2"];

/** Starts hosts for a load balancer, three masters and two workers, and removes them after the work. @param commit of the package */
export async function withLab<T>(work: (cluster: UserCluster) => Promise<T>, commit?: string): Promise<T> {
    const cluster = new UserCluster("bench");
    usePackage(cluster.stack.folder, commit);
    Object.assign(cluster.stack.variables, plainPulumi);
    try {
        await cluster.lab.up(["lb", ...threeMasters, ...twoWorkers]);
        return await work(cluster);
    } finally {
        await cluster.remove();
    }
}

/** Lets `kubeadm-ha init` write the project. containerd gets the same settings as from the scripts. */
export function initProject(cluster: UserCluster, workers = twoWorkers, commit?: string): Promise<void> {
    const known = commit ? { network: undefined } : {}; // earlier releases refuse the lab's `network.policies`
    return cluster.init([...threeMasters, ...workers], { containerd: cluster.config([], []).containerd, ...known });
}

/** Runs the work with the scripts of bench/by-hand for this version of Kubernetes. */
export async function withScripts<T>(
    { lab }: UserCluster,
    version: string,
    work: (scripts: ByHand) => Promise<T>,
): Promise<T> {
    const folder = mkdtempSync(join(tmpdir(), "bench-"));
    try {
        return await work(new ByHand(lab, folder, version));
    } finally {
        rmSync(folder, { recursive: true });
    }
}

/** Checks that all nodes are Ready, all etcd members vote, and all masters are behind the load balancer. */
export async function verify(
    cluster: UserCluster,
    kubeconfig: string,
    masters: string[],
    workers = twoWorkers,
): Promise<void> {
    const kubectl = (...words: string[]) => run(kubectlPath(), ["--kubeconfig", kubeconfig, ...words]);
    const nodes = [...masters, ...workers].map((name) => `node/${name}`);
    await kubectl("wait", "--for=create", ...nodes, "--timeout=180s"); // kubeadm can end before kubelet registers the node
    await kubectl("wait", "--for=condition=Ready", ...nodes, "--timeout=180s");
    const names = (await kubectl("get", "nodes", "--output=jsonpath={.items[*].metadata.name}")).split(" ");
    assert.deepEqual(names.sort(), [...masters, ...workers].sort());
    assert.deepEqual(
        await cluster.etcdMembers(masters[0]),
        masters.map((name) => `${name} started`),
    );
    const backEnds = await cluster.lab.ssh(
        "lb",
        "cat /etc/kubeadm-ha/nginx.conf /etc/kubernetes-api/nginx.conf 2>/dev/null || true",
    );
    assert.equal(backEnds.stdout.match(/^ *server .*:6443 /gm)?.length, masters.length);
}

/** Returns the steps that have run on the host since a time (milliseconds since 1970), from its logs. */
export async function stepsOn({ lab }: UserCluster, host: string, since: number): Promise<Span[]> {
    if (!lab.status().some(({ name, on }) => name === host && on)) {
        return [];
    }
    const { stdout } = await lab.ssh(host, "cat /var/log/kubeadm-ha/*.log");
    return spansOf(host, stdout).filter(({ begin }) => begin >= since);
}
