import { randomBytes, randomUUID } from "node:crypto";
import { noPauseInRecovery } from "../../components/cluster/recovery";
import { undeliver } from "../../components/hostFiles/delivery";
import { snapshotKeyOnMasters } from "../../components/hostFiles/restoreKeys";
import { lostEtcdKey } from "../../components/pki/recovered";
import { sealFile, unseal } from "../../components/pki/seal";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type ProjectFields, readProject } from "../../config/files/readProject";
import { pausedWorkers } from "../../config/pools";
import { complete, type Outcome, runStep } from "../hostSteps";
import { type ClusterHosts, clusterKey, configOfStack, hostsOfStack } from "../stack/clusterHosts";
import type { HostInState } from "../stack/clusterInState";
import { type ReadFiles, readKeys, readKeysOfSnapshots } from "./keysOnHosts";
import { addonObjects, askOwnership, fieldManagers, releasesIn } from "./ownership";
import { checkedMembers, type FoundCluster, foundCluster, type Member } from "./ownershipCheck";
import type { CommandOptions } from "./recover";
import { earlierRecovery, recoveredState } from "./recoveredState";

type Say = CommandOptions["say"];

/**
 * Takes the running cluster of the stack file into an empty stack. The state is written before any host changes, and in
 * one piece. So the command can run again at any time, and continues with the same cluster id.
 * @returns the exit status
 * @throws Error with the reasons if it refuses
 */
export async function recoverState({ agreed, say, stack }: CommandOptions): Promise<number> {
    const earlier = earlierRecovery(stack.state(), stack.name);
    const settings = stack.settings();
    if (!(clusterKey in settings)) {
        throw new Error(
            `The stack file has no ${clusterKey}, so the hosts are not known. Restore the file. A program of your own needs a backup of its state (docs/emergencies.md#a-lost-state). Nothing was changed.`,
        );
    }
    const hosts = hostsOfStack(settings);
    const { plan } = hosts;
    if (pausedWorkers(plan).length > 0) {
        throw new Error(noPauseInRecovery);
    }
    const objects = addonObjects(plan);
    say("Asks the hosts of the stack file …");
    const asked = await askOwnership(hosts, objects.all);
    if (earlier) {
        // By now, the stack file may have hosts that have not joined yet.
        const joined = asked.filter((host) => "silent" in host || host.answer.role.length > 0);
        const members = checkedMembers(joined.some(({ role }) => role === "master") ? joined : asked, [
            earlier.formerId,
            earlier.id,
        ]);
        const left = members.filter(({ answer }) => answer.id[0] !== earlier.id);
        say(`The stack ${stack.name} has the cluster's keys already.`);
        if (left.length > 0) {
            say(`These hosts get its cluster id, and refuse the former stack from then on: ${namesOf(left)}\n`);
            if (!(await agreed())) {
                say("Nothing was changed.");
                return 1;
            }
        }
        return takeOver(hosts, left, earlier, say);
    }

    const members = checkedMembers(asked);
    const found = foundCluster(plan, configOfStack(settings).config.encryption, objects.network, members);
    say(inWords(stack.name, plan, found));
    if (!(await agreed())) {
        say("Nothing was changed.");
        return 1;
    }
    const { formerId, api, kept, masters } = found;
    const id = randomUUID();
    const secrets = await readKeys(stack.name, plan, found, reader(hosts, formerId));
    const ofSnapshots = await readKeysOfSnapshots(found, reader(hosts, formerId));
    const [router] = members.flatMap(({ answer }) => answer.router);
    const facts = {
        formerId,
        hosts: members.filter(({ role }) => role !== "load-balancer").map(({ name }) => name),
        until: masters.flatMap(({ answer }) => answer.until).sort()[0],
        routerId: router ? Number(router) : undefined,
        rounds: Object.fromEntries(
            members.map(({ name, answer }) => [name, Number.parseInt(answer.round[0] ?? "0", 10)]),
        ),
        fieldManagers: fieldManagers(api, objects.all),
    };
    const { kubernetesVersion } = plan;
    const [endpoint] = api.endpoint;
    const outputs = { clusterName: stack.name, endpoint, kubernetesVersion, ...kept };
    const { name: project } = readProject(".") as ProjectFields;
    stack.changeState((present) => {
        // The question may have been open for a long time.
        if (earlierRecovery(present, stack.name)) {
            throw new Error("Another run of this command has written the state meanwhile. Run it again.");
        }
        return recoveredState(present, {
            project,
            stack: stack.name,
            id,
            outputs,
            facts,
            secrets,
            ofSnapshots,
            releases: releasesIn(api.release, plan),
        });
    });
    say("The state has the cluster's keys.");
    return takeOver(hosts, members, { id, formerId }, say);
}

function inWords(stack: string, plan: ClusterPlan, { members, masters, api, kept, unlisted }: FoundCluster): string {
    const hasSnapshotKey = masters.some(({ answer }) => answer.restoreKeys.includes(snapshotKeyOnMasters));
    const keys = [
        plan.pki.external ? [] : "CAs",
        "service-account key",
        kept.encryption ? "encryption keys" : [],
        hasSnapshotKey ? "snapshot key" : [],
    ];
    const notes = [
        api.endpoint[0] !== plan.endpoint &&
            `'pulumi up' changes the endpoint to ${plan.endpoint}, as the stack file says.`,
        plan.snapshots.s3 &&
            !hasSnapshotKey &&
            "Snapshots that are in S3 now need the former key, which no host has. New ones get a new key.",
        plan.etcd.topology === "external" && !plan.pki.external && `${lostEtcdKey}.`,
        plan.pki.external && "'pulumi up' has all certificates signed again, and restarts one master after another.",
        unlisted.length > 0 && `Workers that the stack file does not list stay as they are: ${unlisted.join(", ")}`,
    ];
    return [
        `Takes the cluster at ${api.endpoint[0]}, with Kubernetes ${plan.kubernetesVersion}, into the stack ${stack}:`,
        "",
        `1. Reads from ${masters[0].name}, and stores encrypted in the state: ${keys.flat().join(", ")}.`,
        `2. Gives a new cluster id to ${namesOf(members)}.`,
        "",
        "From then on, these hosts refuse the former stack. If its state still exists, or a backup of it, use that instead.",
        ...notes.filter(Boolean),
        "",
    ].join("\n");
}

function namesOf(members: Member[]): string {
    return [...new Set(members.map(({ name }) => name))].join(", ");
}

function hostOf({ loginOf }: ClusterHosts, name: string, clusterId?: string): HostInState {
    return { ...loginOf(name), name, clusterId } as HostInState;
}

/** The host encrypts the files with a password from stdin, as for an adoption. */
function reader(hosts: ClusterHosts, clusterId: string | undefined): ReadFiles {
    return async (name, paths) => {
        const password = randomBytes(32).toString("hex");
        const outcomes = await runStep({
            hosts: [hostOf(hosts, name, clusterId)],
            step: ["read-pki", ...paths].join(" "),
            files: [sealFile(password)],
            say: () => {},
        });
        complete(outcomes);
        return undeliver(unseal((outcomes.get(name) as { stdout: string }).stdout, password));
    };
}

async function takeOver(
    hosts: ClusterHosts,
    members: Member[],
    { id, formerId = "" }: { id: string; formerId?: string },
    say: Say,
): Promise<number> {
    const outcomes: [string, Outcome][] = [];
    for (const role of ["node", "load-balancer"]) {
        const ofRole = members.filter((member) => (member.role === "load-balancer") === (role === "load-balancer"));
        const step = `take-over ${role} ${id} ${formerId}`.trim();
        outcomes.push(...(await runStep({ hosts: ofRole.map(({ name }) => hostOf(hosts, name)), step, say })));
    }
    const failed = outcomes.flatMap(([name, outcome]) => ("failed" in outcome ? `- ${name}: ${outcome.failed}` : []));
    if (failed.length > 0) {
        throw new Error(
            ["These hosts may still belong to the former stack:", ...failed, "Run this command again."].join("\n"),
        );
    }
    say("All hosts belong to this stack. Run 'pulumi up': it creates the other resources, and no node joins again.");
    return 0;
}
