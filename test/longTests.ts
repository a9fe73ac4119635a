import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { projectFolder } from "../toolchain/projectState";
import { labLimitOf } from "./conformance/labLimits";
import { conformanceSubjects, recordedRun } from "./conformance/record";
import { report } from "./faults/report";
import { whyFaultsAreStale } from "./faults/testedCode";
import { scenarios } from "./scenarios";
import { mocha, type Stage } from "./stages";
import { changedSince, git } from "./support/git";

/** The last run of a test file on clusters, with its @long tests. */
export interface LongTest {
    /** "upgrade" for test/cluster/upgrade.test.ts. */
    name: string;
    /** The commit that was tested. */
    commit: string;
    /** YYYY-MM-DD. */
    date: string;
    minutes: number;
    passed: number;
    failed: number;
    /** Writes by clients during the tests. */
    writes: number;
}

const file = join(projectFolder, "docs", "measurements", "long-tests.json");

const upgradeCode = [
    "hosts/lib/control-plane",
    "hosts/lib/etcd/before-upgrade.sh",
    "hosts/lib/packages/node-upgrade.sh",
    "hosts/steps/stage.sh",
    "components/cluster/upgradeOrder.ts",
];

const quotaCode = [
    "test/cluster/etcdQuota.ts",
    "cli/defragment",
    "hosts/lib/etcd/defragmentation.sh",
    "hosts/lib/etcd/quota.sh",
    "hosts/steps/defragment.sh",
];

const maintenanceCode = [
    "hosts/lib/maintenance",
    "hosts/lib/load-balancer",
    "hosts/lib/packages",
    "hosts/steps/patch.sh",
    "hosts/steps/resume.sh",
    "components/cluster/maintenanceRound.ts",
];

const networkAddonCode = [
    "test/cluster/networkPolicies.ts",
    "hosts/lib/node/network-addons.sh",
    "hosts/lib/node/packet-rules.sh",
];

/** The code that each test is about, in addition to the test itself. A change there makes its last result stale. */
export const subjects: Record<string, string[]> = {
    snapshots: [
        "hosts/lib/etcd/s3.sh",
        "hosts/lib/etcd/snapshot-store.sh",
        "components/etcd/snapshotStore.ts",
        "cli/recover/allLost.ts",
    ],
    snapshotsOfExternalEtcd: ["hosts/lib/etcd/restore.sh", "hosts/steps/follow-restore.sh", "cli/recover/restore.ts"],
    addons: ["components/addons", "components/cluster/stateCheck.ts"],
    adopt: ["hosts/lib/adoption", "components/cluster/adoption.ts"],
    adoptContainerd: ["hosts/lib/packages/containerd-upgrade.sh", "hosts/lib/node/containerd.sh"],
    adoptOthers: ["hosts/lib/adoption"],
    aptUpgrade: ["hosts/lib/packages"],
    calico: [...networkAddonCode, "components/addons/calico.ts"],
    rhel: ["hosts/lib/packages", "hosts/lib/system", "components/hostFiles/systemSettings.ts"],
    certificates: ["hosts/lib/certificates/renewal.sh", "components/pki"],
    cilium: [...networkAddonCode, "components/addons/cilium.ts", "components/addons/chart.ts"],
    cisProfile: ["cli/cis", "hosts/cis", "config/defaults/cisProfile.ts"],
    oidc: [
        "components/hostFiles/authentication.ts",
        "components/hostFiles/oidcKubeconfig.ts",
        "components/hostFiles/accessRules.ts",
    ],
    lostState: ["cli/recover", "components/cluster/recovery.ts", "hosts/discover/ownership.sh"],
    lostStateExternalEtcd: ["cli/recover/keysOnHosts.ts", "components/pki"],
    cluster: ["hosts/steps", "hosts/lib/load-balancer", "components/cluster", "components/nodes"],
    defragment: [...quotaCode, "hosts/lib/control-plane/higher-quota.sh"],
    defragmentExternalEtcd: [...quotaCode, "hosts/steps/maintain-etcd.sh"],
    conformanceAfterChanges: [
        ...upgradeCode,
        ...["subset", "suite", "schedule", "labLimits"].map((name) => `test/conformance/${name}.ts`),
        "toolchain/kubernetes/conformance",
        "components/pki",
        "cli/recover/restore.ts",
        ...[
            "spread-trust",
            "restore",
            "follow-restore",
            "end-restore",
            "stage-restore",
            "keep-settings",
            "stop-control-plane",
            "maintain",
        ].map((name) => `hosts/steps/${name}.sh`),
        "hosts/steps/join.sh",
        "hosts/lib/certificates/ca-rotation.sh",
        "hosts/lib/etcd/restore.sh",
    ],
    drift: ["hosts/lib/core/record.sh", "hosts/status", "cli/status", "components/hostReport"],
    dualStack: ["hosts/lib/node/dual-stack.sh", "components/addons/flannel.ts", "cli/verify", "hosts/verify"],
    encryption: [
        "hosts/lib/control-plane/encryption.sh",
        "hosts/steps/encrypt-again.sh",
        "components/hostFiles/encryptionConfiguration.ts",
    ],
    endpoint: ["hosts/lib/control-plane/endpoint.sh", "hosts/lib/node/endpoint.sh", "hosts/steps/departures.sh"],
    externalCa: ["hosts/lib/certificates/external-ca.sh", "components/pki"],
    externalEtcd: ["hosts/lib/etcd", "components/etcd"],
    externalCaExpired: ["hosts/lib/certificates/external-ca.sh", "components/pki"],
    externalEtcdChanges: ["hosts/lib/etcd", "components/etcd"],
    faults: ["hosts"],
    hosts: ["hosts/step", "hosts/check", "hosts/lib/node/host-check.sh", "components/ssh", "cli/check"],
    init: ["hosts/steps/found.sh", "hosts/lib/node/existing-cluster.sh", "components/cluster/firstMaster.ts"],
    install: ["package", "package.json", "cli/init", "hosts/discover"],
    leadership: ["hosts/lib/etcd/leadership.sh"],
    leaving: ["hosts/steps/leave.sh", "hosts/lib/etcd", "components/nodes"],
    loadBalancersOnMasters: ["hosts/lib/load-balancer", "components/loadBalancer"],
    maintenance: maintenanceCode,
    maintenanceWithCommands: maintenanceCode,
    operations: [...maintenanceCode, "cli/defragment", "cli/recover", "components/hostFiles/authentication.ts"],
    mistakes: ["hosts/step", "hosts/lib/core", "hosts/lib/node/retained-data.sh", "components/ssh"],
    newestVersion: [...upgradeCode, "hosts/steps/found.sh", "hosts/steps/join.sh"],
    oldVersions: [...upgradeCode, "hosts/lib/adoption", "hosts/lib/etcd"],
    otherClusters: ["hosts/lib/core/cluster-id.sh", "hosts/lib/node/identity.sh", "hosts/lib/node/state.sh"],
    ownLoadBalancer: ["examples/load-balancer", "hosts/lib/control-plane/traffic.sh"],
    ownProgram: ["cli/stack", "cli/recover", "cli/snapshot"],
    package: ["package", "components/cluster/cluster.ts", "components/addons"],
    packages: ["hosts/lib/packages"],
    recover: ["cli/recover", "cli/stack", "hosts/steps/recover.sh", "hosts/lib/etcd/single-member.sh"],
    replacing: ["hosts/steps/forget.sh", "hosts/steps/departures.sh", "hosts/lib/etcd", "components/nodes"],
    rotation: ["hosts/lib/certificates/ca-rotation.sh", "hosts/lib/control-plane/ca-rotation.sh", "components/pki"],
    secrets: ["components", "hosts/lib/core"],
    servingCertificates: ["hosts/lib/certificates/serving-certificate.sh", "components/pki"],
    settings: [
        "hosts/lib/control-plane",
        "hosts/lib/core/rollback.sh",
        "hosts/lib/node/kubelet.sh",
        "hosts/lib/node/containerd-config.sh",
    ],
    takenBack: ["hosts/steps", "hosts/lib/node", "package/hostStep.ts"],
    upgrade: upgradeCode,
    upgradeExternalEtcd: upgradeCode,
    upgradeInterrupted: upgradeCode,
    upgradeTakenBack: upgradeCode,
    verify: ["cli/verify", "cli/podNetwork.ts", "hosts/verify", "hosts/status"],
    virtualIp: ["hosts/lib/load-balancer", "hosts/check-load-balancer", "components/loadBalancer"],
    virtualMachine: ["lab", "hosts/lib/node", "hosts/steps/prepare.sh"],
};

export const longTests = Object.keys(subjects);

/** They download their images, unless CNI_FOLDER has them. */
const needInternet = ["calico", "cilium"];

/** Runs a test file in full, and records the result. */
export function longTest(name: string): Stage {
    const path = pathOf(name);
    return {
        title: name,
        run: async () => {
            const started = Date.now();
            let writes = 0;
            const count = await mocha(name, [path], {
                heard: (output) => {
                    writes = [...output.matchAll(/\((\d+) writes/g)].reduce(
                        (sum, [, number]) => sum + Number(number),
                        0,
                    );
                },
            }).run();
            const { passed, failed } = count;
            const minutes = Math.ceil((Date.now() - started) / 60_000);
            const date = new Date().toISOString().slice(0, 10);
            record({ name, commit: git("rev-parse", "--short", "HEAD"), date, minutes, passed, failed, writes });
            return count;
        },
    };
}

/** The recorded results, by name. */
export function recorded(): LongTest[] {
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : [];
}

/**
 * The tests that never ran in full, have failed, or whose subject has changed since, with the reasons. A test that needs
 * the internet may have no result.
 */
export function staleTests(
    results = recorded(),
    conformance = recordedRun(),
    faults = report().results(),
): Map<string, string[]> {
    const changed = (commit: string | undefined, paths: string[]) =>
        commit ? changedSince(commit, paths) : ["(no result)"];
    const reasons = Object.entries(subjects).map(([name, paths]): [string, string[]] => {
        const result = results.find((one) => one.name === name);
        if (!result && needInternet.includes(name)) {
            return [name, []];
        }
        return [name, result?.failed ? ["(failed)"] : changed(result?.commit, [pathOf(name), ...paths])];
    });
    const failed = conformance?.notPassed.some((name) => !labLimitOf(name));
    reasons.push(["test:conformance", failed ? ["(failed)"] : changed(conformance?.commit, conformanceSubjects)]);
    reasons.push(["test:faults", whyFaultsAreStale(faults)]);
    return new Map(reasons.filter(([, words]) => words.length > 0));
}

/** All tests with their results as a Markdown table, for docs/tested.md. */
export function resultTable(results: LongTest[]): string {
    const rows = Object.entries(scenarios).map(([name, scenario]) => {
        const result = results.find((one) => one.name === name);
        const none = needInternet.includes(name) ? "not run: needs the internet" : "none recorded";
        return `| \`${name}\` | ${scenario} | ${result ? formatResult(result) : `${none} | |`} |`;
    });
    return ["| name | scenario | result | writes | time |", "|---|---|---|---|---|", ...rows].join("\n");
}

function formatResult({ passed, failed, writes, minutes }: LongTest): string {
    return `${passed} passed${failed > 0 ? `, **${failed} failed**` : ""} | ${writes || "–"} | ${minutes} min`;
}

function record(result: LongTest): void {
    const others = recorded().filter(({ name }) => name !== result.name);
    const all = [...others, result].sort((one, other) => one.name.localeCompare(other.name, "en"));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(all, null, 2)}\n`);
}

function pathOf(name: string): string {
    return join("test", "cluster", `${basename(name)}.test.ts`);
}
