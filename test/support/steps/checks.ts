import { strict as assert } from "node:assert";
import type { Cluster } from "./cluster";
import type { Step } from "./steps";

/** Checks that exactly these members and Nodes exist, that all of them work and would after a reboot, and that none is cordoned. */
export function assertConsistsOf(cluster: Cluster, members: string[], nodes: string[]): void {
    assert.deepEqual(
        { members: cluster.members, nodes: cluster.nodes, cordons: cluster.cordons },
        { members, nodes, cordons: [] },
    );
    assert.deepEqual(cluster.list("containers"), []);
    for (const host of new Set([...members, ...nodes])) {
        const checks = [
            "10248/healthz",
            members.includes(host) && "2379/health",
            host.startsWith("m") && "6443/readyz",
        ];
        cluster.shell(
            host,
            checks.flatMap((check) => (check ? `curl --fail https://127.0.0.1:${check}` : [])).join("; "),
        );
        assert.ok(cluster.list("enabled").includes(`${host}.kubelet`), `kubelet is disabled on ${host}`);
        assert.ok(cluster.host(host).has("var/lib/kubeadm-ha/joined"), `${host} is not marked as joined`);
    }
}

/** Checks that the host has no key, data, marker or pod of a cluster, except for its retained copy. */
export function assertWiped(cluster: Cluster, host: string): void {
    const ofCluster =
        /\/etc\/kubernetes\/(pki\/|manifests\/(etcd|kube-)|.*\.conf)|\/var\/lib\/(etcd\/member|kubelet\/|kubeadm-ha\/(?!bundle-|settings|retained|foreign-files$))/;
    const files = [...cluster.save([host])[host]].filter(([, { kind }]) => kind !== "folder").map(([path]) => path);
    const pods = cluster.list("pods").filter((pod) => pod.startsWith(`${host}.`));
    assert.deepEqual([...files.filter((path) => ofCluster.test(path) && !path.endsWith(".tmp")), ...pods], []);
}

/** Checks that the step fails with this message and changes nothing. */
export async function assertRefused(cluster: Cluster, [step]: Step[], message: RegExp): Promise<void> {
    const before = cluster.save();
    const { status, stderr } = await cluster.attempt(step);
    // `prepare` receives its settings beside the present ones.
    assert.deepEqual(
        cluster.changes(before).filter((path) => !path.endsWith("host.conf.new")),
        [],
        stderr,
    );
    assert.equal(status, 1, stderr);
    assert.match(stderr, message);
}

/** Checks the version of a node's programs, of its running kubelet, and of a master's API server. */
export function assertRuns(cluster: Cluster, host: string, version: string): void {
    const programs = ["kubeadm", "kubectl", "kubelet"].map((name) => cluster.host(host).read(`usr/local/bin/${name}`));
    const apiServer = host.startsWith("m") ? [cluster.read(`pods/${host}.kube-apiserver`)] : [];
    const texts = [...programs, cluster.read(`nodes/${host}`), ...apiServer];
    assert.deepEqual(
        texts.filter((text) => !text.includes(version)),
        [],
    );
}
