import { isDeepStrictEqual } from "node:util";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { usePackage } from "../engine/projects";
import { atVersion, to } from "./upgradeCluster";
import { UserCluster } from "./userCluster";

/** What a part needs of its cluster. */
interface Needs {
    /** Its masters (m1), workers (w1) and members of an external etcd (e1). Default: any. */
    hosts?: string[];
    /** Whether the test application runs. It needs w1 and w2. */
    application?: boolean;
    /** Of Kubernetes. Default: any. */
    version?: string;
    /** Commit of kubeadm-ha that creates a new cluster. */
    createdBy?: string;
    /** The part gets new hosts and a stack file, and creates the cluster itself. */
    creates?: boolean;
    /** Returns the settings that it replaces. */
    settings?(present: ClusterConfig): Partial<ClusterConfig>;
}

/** The cluster of the running part. */
export let cluster: UserCluster;
let hasFailed = false;

export async function removeSharedCluster(): Promise<void> {
    await cluster?.remove();
    cluster = undefined;
}

after(function () {
    this.timeout(600_000);
    return removeSharedCluster();
});

/**
 * A part of a scenario (test/scenarios.ts). It takes over the cluster of the part before it. It gets a new one if it is the
 * first, needs another version, or follows a failure or a destroy. Each test continues from the previous one.
 */
export function describePart(title: string, needs: Needs, tests: () => void): void {
    describe(`${title} @long`, function () {
        this.timeout(1_800_000);
        before(() => provide(needs));
        // With `bail`, mocha would also drop the later parts.
        beforeEach(function () {
            if (hasFailed) {
                this.skip();
            }
        });
        afterEach(function () {
            if (this.currentTest.isFailed()) {
                hasFailed = true;
                // mocha's own report comes only after the last part.
                console.log(this.currentTest.err?.message.slice(-4000));
            }
        });
        tests();
    });
}

async function provide(needs: Needs): Promise<void> {
    const { hosts, application, createdBy, creates, settings = () => ({}) } = needs;
    const present = cluster?.settings?.kubernetesVersion;
    const { version = (creates ? undefined : present) ?? to } = needs;
    const fits = !hasFailed && !createdBy && !creates && version === present && !cluster.isDestroyed;
    const before = fits && cluster.settings;
    hasFailed = true; // unless this function returns
    if (!fits) {
        await removeSharedCluster();
        cluster = new UserCluster("shared");
        usePackage(cluster.stack.folder, createdBy);
        const known = createdBy ? { network: undefined } : {}; // earlier releases refuse the lab's `network.policies`
        await cluster.init(hosts ?? (application ? ["m1", "w1", "w2"] : ["m1"]), { ...atVersion(version), ...known });
    } else if (hosts) {
        await cluster.keepOnly(hosts);
    }
    cluster.change(settings(cluster.settings));
    if (!creates) {
        if (!isDeepStrictEqual(cluster.settings, before)) {
            cluster.up();
        }
        await cluster.hasItsHosts();
        if (application && !fits) {
            await cluster.application.deploy();
        }
    }
    for (const host of cluster.hostsOn()) {
        // Tests read them.
        await cluster.lab.ssh(host, "rm -f /var/log/kubeadm-ha/*.log");
    }
    hasFailed = false;
}
