import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { earlierVersions, newestVersion } from "../../../toolchain/kubernetes/releases";
import { type BundleVersion, etcdsOf } from "../../../toolchain/kubernetes/versions";
import { LabCluster } from "./labCluster";

export const [earlierVersion] = earlierVersions;
export const { kubernetes: from } = earlierVersion;
export const { kubernetes: to } = newestVersion;
/** Version that members must have before etcd 3.7 runs beside them. */
export const { version: etcdBetween, imageTag: etcdBetweenTag } = etcdsOf(newestVersion)[1];

/** Settings for a Kubernetes version of which the lab has a bundle. */
export function atVersion(version: string): Partial<ClusterConfig> {
    return { kubernetesVersion: version, packages: { source: "bundle", url: `file:///media/kubeadm-ha/${version}` } };
}

/** A cluster for tests of upgrades. `declare` writes its fields into the stack's configuration. */
export class UpgradeCluster extends LabCluster {
    masters = ["m1", "m2", "m3"];
    workers = ["w1"];

    declare(version: string): void {
        this.stack.configure({ cluster: this.config(this.masters, this.workers, atVersion(version)) });
    }

    /** Mode and name of the first snapshot of each change. */
    async snapshotsOn(host: string): Promise<string> {
        const folder = "/var/lib/kubeadm-ha/snapshots";
        const { stdout } = await this.lab.ssh(
            host,
            `cd ${folder} 2>/dev/null && stat --format '%a %n' before-*[!Z].db || true`,
        );
        return stdout.trim();
    }

    async passesSuite(): Promise<void> {
        const { status, output } = await this.kubeadmSuite(this.masters.at(-1) as string);
        assert.equal(status, 0, output);
        assert.match(output, /Ran 35 of \d+ Specs/);
    }

    hasItsHosts(): Promise<void> {
        return this.consistsOf(this.masters, this.workers);
    }

    async isUpgraded({ kubernetes, etcdImageTag, coredns }: BundleVersion = newestVersion): Promise<void> {
        await this.hasItsHosts();
        assert.deepEqual(this.kubeletVersions(), [`v${kubernetes}`]);
        for (const part of ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"]) {
            assert.deepEqual(this.imagesOf(part), [`registry.k8s.io/${part}:v${kubernetes}`]);
        }
        assert.deepEqual(this.imagesOf("etcd"), [`registry.k8s.io/etcd:${etcdImageTag}`]);
        assert.deepEqual(this.imagesOf("coredns"), [`registry.k8s.io/coredns/coredns:v${coredns}`]);
        const cordoned = "--output=jsonpath={.items[?(@.spec.unschedulable)].metadata.name}";
        assert.equal(this.kubectl("get", "nodes", cordoned), "");
    }

    /** Names of the nodes whose kubelet has this version. */
    nodesWith(version: string): string[] {
        const path = `{.items[?(@.status.nodeInfo.kubeletVersion=="v${version}")].metadata.name}`;
        return this.kubectl("get", "nodes", `--output=jsonpath=${path}`).split(" ").filter(Boolean);
    }

    /** Images of the containers with this name in kube-system. */
    imagesOf(container: string): string[] {
        const path = `{.items[*].spec.containers[?(@.name=="${container}")].image}`;
        const images = this.kubectl("--namespace=kube-system", "get", "pods", `--output=jsonpath=${path}`);
        return [...new Set(images.split(" "))];
    }
}
