import { isDeepStrictEqual } from "node:util";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { usePackage } from "../engine/projects";
import { atVersion, to } from "./upgradeCluster";
import { UserCluster } from "./userCluster";

/** What a part needs of its cluster. Each has two workers and the test application. */
interface Needs {
    /** At least so many. Default: 1. */
    masters?: number;
    /** Of Kubernetes. Default: any. */
    version?: string;
    /** Commit of kubeadm-ha that creates a new cluster. */
    createdBy?: string;
    settings?(present: ClusterConfig): ClusterConfig;
}

/** The cluster of the running part. */
export let cluster: UserCluster;
let hasFailed = false;

after("remove the shared cluster", () => cluster?.remove());

/**
 * A part of a scenario (test/scenarios.ts). It takes over the cluster of the part before it. It gets a new one if it is the
 * first, needs another version, or follows a failure. Each test continues from the previous one.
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

async function provide({ masters = 1, version, createdBy, settings = (same) => same }: Needs): Promise<void> {
    const names = Array.from({ length: masters }, (_, index) => `m${index + 1}`);
    const present = cluster?.settings?.kubernetesVersion;
    version ??= present ?? to;
    const fits = !hasFailed && !createdBy && version === present;
    hasFailed = true; // unless this function returns
    if (fits) {
        const before = cluster.settings;
        await cluster.add(...names.filter((name) => !cluster.masters.includes(name)));
        if (!isDeepStrictEqual(settings(cluster.settings), before)) {
            cluster.up(settings(cluster.settings));
        }
    } else {
        await cluster?.remove();
        cluster = new UserCluster("shared");
        usePackage(cluster.stack.folder, createdBy);
        await cluster.init(names, ["w1", "w2"], atVersion(version));
        cluster.up(settings(cluster.settings));
        cluster.readyNodes();
        await cluster.application.deploy();
    }
    await cluster.consistsOf(cluster.masters, cluster.workers);
    for (const host of cluster.hostsOn()) {
        // Tests read them.
        await cluster.lab.ssh(host, "rm -f /var/log/kubeadm-ha/*.log");
    }
    hasFailed = false;
}
