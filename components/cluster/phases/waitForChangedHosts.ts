import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../../config/clusterPlan";
import { commandLine } from "../../../config/commandLine";
import { pausedWorkers } from "../../../config/pools";
import { masked } from "../../../config/validation/secrets";
import { lacksNetwork } from "../../hostReport/advice";
import { type ClusterStatus, type HostStatus, isReady } from "../../hostReport/clusterStatus";
import { ClusterWatch } from "../../hostReport/clusterWatch";
import { type Finding, isTransient } from "../../hostReport/finding";
import { problemsOf, serviceProblems } from "../../hostReport/problems";
import { resolved } from "../../pulumi/resolved";
import { waitFor } from "../../pulumi/waiting";
import { addedNodes, leavingHosts, leavingNodes, type PreviousCluster, type PreviousHost } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import type { ChangedHost } from "../work/changedHosts";
import { renewSnapshots } from "../work/renewSnapshots";
import { freeLostClaims } from "./freeLostClaims";
import { recordChanges } from "./recordChanges";

/** Seconds in which a host must work. The run waits less for one that may only be waiting for the user. */
const limits = { usual: 300, forUsersNetwork: 120 };

/** Number of findings in a message. */
const shown = 10;

/**
 * Judges the cluster as `status` does, and waits until the hosts work that this run has joined or restarted. Then takes a snapshot
 * if one is needed. Other findings are warnings.
 * @throws RunError if such a host does not work, if no master gives a report, or if the snapshot fails
 */
export async function waitForChangedHosts(run: Run): Promise<void> {
    const { plan, previous, inputs, cluster } = run;
    const { hosts, mustWork, isUnfinished, record } = await run.of(recordChanges).recorded;
    // A new node must work before the former ones leave, even if its steps are excluded.
    const successors = leavingNodes(plan, previous).length > 0 ? addedNodes(plan, previous) : [];
    const skipped = (await withoutTheirSteps(hosts)).filter((name) => !successors.includes(name));
    const leftOut = new Set([...skipped, ...pausedWorkers(plan).map(({ name }) => name)]);
    const changed = hosts.map(({ name }) => name).filter((name) => !leftOut.has(name));
    // A run that is not recorded, such as a destroy, leaves the hosts of an unfinished one to the next.
    const owed = record.isRecorded ? mustWork : mustWork.filter((name) => [...changed, ...successors].includes(name));
    const awaited = new Set(owed.filter((name) => !leftOut.has(name)));
    // An unfinished run may still owe its snapshot.
    const members = isUnfinished && record.isRecorded ? [...plan.masters, ...plan.etcdHosts] : [];
    const asked = new Set([...changed, ...awaited, ...members.map(({ name }) => name)]);
    if (asked.size === 0) {
        return;
    }
    const verdicts = new Verdicts(plan, previous, awaited, new Set(changed));
    const watch = new ClusterWatch(pulumi.getStack(), plan, (name) => inputs.access.login(name), asked);
    let status: ClusterStatus | undefined;
    const findMissing = async (): Promise<string[]> => {
        // The master tells when a Node becomes Ready, so its host is asked again only then.
        const again = status ? verdicts.waitingFor(status).filter(({ node }) => !node || isReady(node)) : [];
        status = await watch.status(again.map(({ name }) => name));
        return verdicts.missing(status);
    };
    const lastMissing = await waitFor(findMissing, limits.usual, cluster);
    // Some verdicts change when the time is over.
    const missing = status ? verdicts.missing(status) : lastMissing;
    if (status && missing.length === 0) {
        status = await renewSnapshots(run, status);
    }
    const named = (await run.of(freeLostClaims)).map(({ claim }) => claim);
    const claims = status?.claims?.filter(({ claim }) => !named.includes(claim));
    const findings = status ? findingsOf({ ...status, claims }, leavingHosts(plan, previous)) : [];
    const advice = `'${commandLine("status", `--stack ${pulumi.getStack()}`)}' shows all findings.`;
    if (missing.length > 0) {
        const failed = new Set(status && verdicts.waitingFor(status).map(({ name }) => name));
        const lines = inWords([
            ...findings.filter(({ name }) => failed.has(name)),
            ...findings.filter(({ name }) => !failed.has(name)),
        ]);
        const problem = `The run has waited ${limits.usual} s in vain for ${someNames(missing)}`;
        const stay = leavingNodes(plan, previous).length > 0 ? ", so no node was drained" : "";
        throw new pulumi.RunError(
            masked(
                [
                    `${problem}${stay}.`,
                    ...lines,
                    `Fix that, or remove the entry of a new host that you give up. Then run 'pulumi up' again. ${advice}`,
                ].join("\n"),
            ),
        );
    }
    if (findings.length > 0) {
        await pulumi.log.warn(masked([...inWords(findings), advice].join("\n")), cluster);
    }
}

/** "wait": the run fails if that lasts. "warn": the host does not work, but the run goes on. */
type Verdict = "ready" | "wait" | "warn";

/** Decides whether a run has succeeded, and so whether nodes may leave. */
class Verdicts {
    private readonly began = Date.now();
    private readonly added: string[];
    private readonly isReplacement: boolean;
    private readonly hasUsersNetwork: boolean;

    /** @param changed the others are awaited for an unfinished run */
    constructor(
        private readonly plan: ClusterPlan,
        previous: PreviousCluster,
        private readonly awaited: Set<string>,
        private readonly changed: Set<string>,
    ) {
        this.added = addedNodes(plan, previous);
        this.isReplacement = leavingNodes(plan, previous).length > 0 && this.added.length > 0;
        this.hasUsersNetwork =
            plan.network.cni === "none" || (plan.cloudProvider === "external" && plan.addons.length === 0);
    }

    waitingFor(status: ClusterStatus): HostStatus[] {
        return status.hosts.filter((host) => this.awaited.has(host.name) && this.verdictFor(host, status) === "wait");
    }

    /** Empty if the run has succeeded. */
    missing(status: ClusterStatus): string[] {
        const hosts = this.waitingFor(status).map(
            ({ name, node }) => `${name} to ${node && !isReady(node) ? "become Ready" : "work"}`,
        );
        return [...hosts, ...this.missingOfMasters(status)];
    }

    /** The first line that matches decides. */
    private verdictFor(host: HostStatus, status: ClusterStatus): Verdict {
        const problems = serviceProblems(host, status).length;
        const lacksOnlyUsersNetwork = this.hasUsersNetwork && problems === 1 && lacksNetwork(host);
        const lacksOnlyCloud = problems === 1 && isReady(host.node) && host.node?.awaitsCloud === true;
        const waited = (Date.now() - this.began) / 1000;
        const table: [boolean, Verdict][] = [
            [problems === 0, "ready"],
            [lacksOnlyUsersNetwork && !status.hasReadyNode, "warn"], // the user has not installed it yet
            [this.isReplacement, "wait"], // the former nodes would leave
            [lacksOnlyCloud && this.plan.addons.length === 0, "warn"], // the user installs the controller
            [(lacksOnlyUsersNetwork || lacksOnlyCloud) && waited >= limits.forUsersNetwork, "warn"],
            [host.failedAt === "connection" && !this.changed.has(host.name), "warn"], // off since an unfinished run
            [this.isDrained(host) && waited >= limits.usual, "warn"],
            [this.mayBeOnlyAdopted(host) && waited >= limits.usual, "warn"],
        ];
        return table.find(([matches]) => matches)?.[1] ?? "wait";
    }

    /** A run that has restarted nothing needs no API server. */
    private missingOfMasters({ hosts, listsNodes }: ClusterStatus): string[] {
        if (this.awaited.size > 0 || this.isReplacement) {
            return listsNodes ? [] : ["a master that lists the Nodes"];
        }
        return hosts.some(({ role, membership }) => role === "master" && membership) ? [] : ["the report of a master"];
    }

    private isDrained({ name }: HostStatus): boolean {
        return [...this.plan.masters, ...this.plan.workers].some((one) => one.name === name && one.drained);
    }

    /** The stack file does not tell the workers that an adopted cluster has brought along from new ones. */
    private mayBeOnlyAdopted({ name, role }: HostStatus): boolean {
        const { masters, adopted } = this.plan;
        const mayBe = role === "worker" ? adopted : masters.find((one) => one.name === name)?.adopt;
        return Boolean(mayBe) && this.added.includes(name);
    }
}

/** The names of the hosts of which --target or --exclude has left out a step. */
async function withoutTheirSteps(hosts: ChangedHost[]): Promise<string[]> {
    const steps = hosts.flatMap((host) => host.steps).filter(({ step }) => step === "node");
    const hasRun = await Promise.all(
        steps.map(async ({ resource, update }) => (await resolved(resource.update)) === update),
    );
    const excluded = hosts.filter(({ isExcluded }) => isExcluded).map(({ name }) => name);
    return [...excluded, ...steps.filter((_, index) => !hasRun[index]).map(({ host }) => host)];
}

type NamedFinding = Finding & { name: string };

/** @param leaving these hosts are still in the cluster, and were not asked */
export function findingsOf(status: ClusterStatus, leaving: PreviousHost[]): NamedFinding[] {
    const stays = (name: string): boolean => !leaving.some((host) => host.name === name);
    const holderMayLeave =
        leaving.some(({ role }) => role === "load-balancer") &&
        !status.hosts.some(({ loadBalancer }) => loadBalancer?.hasVirtualIp);
    const known = {
        ...status,
        virtualIp: holderMayLeave ? undefined : status.virtualIp,
        hosts: status.hosts.filter(({ paused }) => !paused), // the run has named them at its start
        unknownNodes: status.unknownNodes.filter(stays),
        unknownMembers: status.unknownMembers.filter(stays),
    };
    return [...problemsOf(known)].flatMap(([name, all]) =>
        all.filter((one) => !isTransient(one)).map((one) => ({ ...one, name })),
    );
}

/** Hosts with the same finding share a line. */
function inWords(findings: NamedFinding[]): string[] {
    const hosts = new Map<string, string[]>();
    for (const { name, words, advice } of findings) {
        const text = advice ? `${words}\n  what to do: ${advice}` : words;
        hosts.set(text, [...(hosts.get(text) ?? []), name]);
    }
    return [...hosts].slice(0, shown).map(([text, names]) => (names[0] ? `${someNames(names)}: ${text}` : text));
}
