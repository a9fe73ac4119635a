import { listFile } from "../../components/hostFiles/delivery";
import { type Failure, failedAtInWords } from "../../components/ssh/failure";
import { commandLine } from "../../config/commandLine";
import { bindPortOf, hostAndPortOf } from "../../config/schema/formats";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { type Outcome, runStep } from "../hostSteps";
import { listSnapshots, storedSnapshots } from "../snapshots";
import type { ClusterInState, HostInState } from "../stack/clusterInState";
import { onlyCluster } from "../stack/stack";
import { refuseTroubled } from "./notLost";
import type { CommandOptions } from "./recover";
import { type Restorable, restorableInWords } from "./restorable";
import { withRestore } from "./restoreInState";
import { controlPlaneOf } from "./restorePlan";
import { surveyOf, surveyStep } from "./survey";
import { openUpload, type Upload } from "./upload";
import { withoutCluster, withoutControlPlane } from "./withoutNodes";

export interface AllLostOptions extends CommandOptions {
    /** The upload to restore, or "none". Default: the newest. */
    snapshot?: string;
}

/**
 * Lets the next `pulumi up` create the cluster again on new hosts, with the same PKI and from an upload, after all of its masters were lost.
 * Resets the other hosts that answer, and forgets all hosts in Pulumi's state. If an external etcd still runs, it and the
 * workers stay as they are, and only the control plane is created again.
 * @returns the exit status
 * @throws Error if a part of the old control plane answers
 */
export async function forgetLostCluster({ agreed, say, stack, snapshot }: AllLostOptions): Promise<number> {
    const cluster = onlyCluster(await stack.clusters(say));
    if (cluster.isRehearsal) {
        throw new Error("This cluster is a rehearsal. Begin another one in a new stack. Nothing was changed.");
    }
    if (cluster.adopted) {
        throw new Error(
            "This command supports an adopted cluster only after a run with 'adoption: managed': before that, the stack may lack its settings. Nothing was changed.",
        );
    }
    const { masters, loadBalancers, workers } = cluster;
    const run = (hosts: HostInState[], step: string) => runStep({ hosts, step, say });

    say(`Checks that no part of the control plane of ${cluster.name} answers …`);
    const controlPlane = controlPlaneOf(cluster);
    const hosts = [...controlPlane, ...loadBalancers, ...workers];
    const answers = await runStep({ hosts, ...surveyStep, files: [listFile("survey-ports", portsOf(cluster))], say });
    const hasEtcd = refuseLiving(cluster, answers);
    const lost = hasEtcd ? masters : controlPlane;
    const silent = lost.flatMap(({ name }): [string, Failure][] => {
        const outcome = answers.get(name) as Outcome;
        return "failed" in outcome ? [[name, outcome]] : [];
    });
    refuseTroubled(silent);
    refuseReached(silent, answers);
    const stored = hasEtcd ? undefined : await snapshotsInBucket(cluster);
    const upload = hasEtcd ? undefined : await uploadToRestore(cluster, stored, snapshot, say);
    const answering = cluster.etcdHosts.filter(({ name }) => !hasEtcd && "stdout" in (answers.get(name) as Outcome));
    const local = (await listSnapshots(answering, say)).snapshots.filter(({ host }) => host);
    say(
        [
            `Forgets all ${hasEtcd ? "masters" : "hosts"} of the cluster ${cluster.name} in Pulumi's state. Its CAs and keys stay.`,
            "",
            ...lost.map(({ name }) => `  ${name}  ${reasonOf(answers.get(name))}`),
            "",
            "These hosts must be lost, and not only unreachable from here.",
            ...(hasEtcd
                ? [
                      "etcd runs, so no data is lost. The next pulumi up creates the masters in the configuration. Workers stay as they are.",
                  ]
                : [
                      "If they run or come back, there are two clusters with the same CA.",
                      "Other hosts that answer are reset. The next pulumi up creates the cluster again, on the hosts in the configuration.",
                      "",
                      ...restorableInWords(stored, local, upload),
                  ]),
            "",
        ].join("\n"),
    );
    if (!(await agreed())) {
        say("Nothing was changed.");
        return 1;
    }
    // With an external etcd, masters may be left.
    const left = masters.filter(({ name }) => "stdout" in (answers.get(name) as Outcome));
    const ended = [
        ...(await run(hasEtcd ? left : [...left, ...workers], "reset --confirmed")),
        ...(await run(loadBalancers, "remove-load-balancer --confirmed")),
    ];
    const failed = ended.flatMap(([name, outcome]) => ("failed" in outcome ? `  ${name}  ${reasonOf(outcome)}` : []));
    if (failed.length > 0) {
        say(["These hosts were not reset. Wipe their disks before you use them again.", ...failed].join("\n"));
    }
    const names = masters.map(({ name }) => name);
    const record = upload && {
        snapshot: upload.snapshot.name,
        prefix: cluster.bucket?.prefix ?? "",
        keys: upload.keys,
    };
    stack.changeState((present) =>
        hasEtcd
            ? withoutControlPlane(present, cluster.name, names)
            : withRestore(withoutCluster(present, cluster.name, upload?.releases), cluster.name, record),
    );
    const restore =
        hasEtcd || upload
            ? ""
            : `. To restore a snapshot afterwards, run '${commandLine("recover", "--snapshot NAME")}'`;
    say(`Set the new hosts in the configuration. Then run 'pulumi up'${restore}.`);
    return 0;
}

/** @throws Error if the bucket may have one that cannot be read: an empty cluster would start the add-ons without their data */
async function uploadToRestore(
    { bucket, snapshotKey }: ClusterInState,
    stored: Restorable,
    name: string | undefined,
    say: (words: string) => void,
): Promise<Upload | undefined> {
    if (name === "none") {
        return undefined;
    }
    const ifEmpty = "To create an empty cluster instead, add '--snapshot none'.";
    if (bucket && stored instanceof Error) {
        throw new Error(`The ${stored.message}\nFix that. ${ifEmpty} Nothing was changed.`);
    }
    if (bucket && snapshotKey && Array.isArray(stored) && stored.length > 0) {
        return openUpload({ bucket, stored, name, identities: [snapshotKey], say }).catch(({ message }: Error) => {
            throw new Error(`${message}\n${ifEmpty}`);
        });
    }
    if (name !== undefined) {
        throw new Error(`No bucket is known to have the snapshot ${name}. ${ifEmpty} Nothing was changed.`);
    }
    return undefined;
}

async function snapshotsInBucket({ applied, bucket }: ClusterInState): Promise<Restorable> {
    return applied ? bucket && storedSnapshots(bucket) : new Error("the state lacks the setting snapshots.s3");
}

/**
 * Refuses if a part of the control plane answers, other than an external etcd with a quorum.
 * @returns whether there is such an etcd. The next `pulumi up` checks one that the user has set up
 */
function refuseLiving(cluster: ClusterInState, answers: Map<string, Outcome>): boolean {
    const { masters: members, ready } = surveyOf({ ...cluster, masters: cluster.etcdHosts }, answers);
    const isOfUser = cluster.etcdHosts === cluster.masters;
    const isHealthy = [...members.values()].some((told) => "etcd" in told && told.etcd === "healthy");
    if (cluster.hasExternalEtcd && ready.length === 0 && (isOfUser || isHealthy)) {
        return true;
    }
    const alive = [...members].filter(([, told]) => "etcd" in told && told.etcd !== "none").map(([name]) => name);
    const all = [...alive, ...ready];
    if (all.length > 0) {
        throw new Error(
            `The cluster is not lost, because there are answers from ${all.join(", ")}.\nSee docs/emergencies.md#a-lost-quorum. Nothing was changed.`,
        );
    }
    return false;
}

/** Where the control plane listens, also without a quorum: "NAME HOST PORT" (hosts/steps/survey.sh). */
function portsOf({ masters, etcdHosts, hasExternalEtcd, applied }: ClusterInState): string[] {
    const { masters: listed = [], etcd, kubeadm = {} } = applied?.config ?? {};
    const entries = [...listed, ...(etcd?.topology === "external" ? etcd.hosts : [])];
    const line = ({ name, connection }: HostInState, port: number): string => {
        const host = connection.host as string;
        const nodeIp = entries.find((entry) => entry.name === name)?.nodeIp;
        return `${name} ${nodeAddress({ host, nodeIp }) ?? host} ${port}`;
    };
    const members = hasExternalEtcd && etcdHosts === masters ? [] : etcdHosts;
    return [
        ...masters.map((master) => line(master, bindPortOf({ kubeadm }))),
        ...members.flatMap((member) => [line(member, 2379), line(member, 2380)]),
    ];
}

/** A host that others reach is only unreachable from here. */
function refuseReached(silent: [name: string, failure: Failure][], answers: Map<string, Outcome>): void {
    const reached = new Map<string, string>();
    for (const [witness, outcome] of answers) {
        const lines = "stdout" in outcome ? outcome.stdout.matchAll(/^listens=(\S+) (\S+) (\d+)$/gm) : [];
        for (const [, name, host, port] of lines) {
            reached.set(name, `  ${witness} reaches ${name} at ${hostAndPortOf(host, Number(port))}`);
        }
    }
    const signs = silent.flatMap(([name]) => reached.get(name) ?? []);
    if (signs.length > 0) {
        throw new Error(
            [
                "These hosts cannot be asked from this machine, but their API server or etcd still runs:",
                ...signs,
                "Restore your SSH access, or switch them off if you do not need their data. If another machine has such an address now, close these ports there for the cluster's hosts. Then run this again. Nothing was changed.",
            ].join("\n"),
        );
    }
}

function reasonOf(outcome: Outcome | undefined): string {
    return outcome && "failed" in outcome
        ? `${failedAtInWords(outcome.failedAt)}: ${outcome.failed}`
        : "answers, and is reset";
}
