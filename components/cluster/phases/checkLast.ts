import * as pulumi from "@pulumi/pulumi";
import { commandLine } from "../../../config/commandLine";
import { pausedWorkers } from "../../../config/pools";
import { masked } from "../../../config/validation/secrets";
import { lacksNetwork } from "../../hostReport/advice";
import { type ClusterStatus, type HostStatus, isReady } from "../../hostReport/clusterStatus";
import { ClusterWatch } from "../../hostReport/clusterWatch";
import { type Finding, isPassing } from "../../hostReport/finding";
import { problemsOf, serviceProblems } from "../../hostReport/problems";
import { resolved } from "../../pulumi/resolved";
import { waitFor } from "../../pulumi/waiting";
import { addedNodes, leavingHosts, leavingNodes, type PreviousCluster, type PreviousHost } from "../previousCluster";
import type { Run } from "../run";
import { someNames } from "../someNames";
import type { ChangedHost } from "./changedHosts";
import type { Changes } from "./changes";

/** Seconds in which a host must work. The run waits less for one that may only be waiting for the user. */
const limits = { usual: 300, forUsersNetwork: 120 };

/** Number of findings in a message. */
const shown = 10;

/**
 * Judges the cluster as `status` does, and waits until the hosts work that this run has joined or restarted. Other findings are
 * warnings.
 * @throws RunError if such a host does not work
 */
export async function checkLast(run: Run, previous: PreviousCluster, { recorded }: Changes): Promise<void> {
    const { plan, inputs, cluster } = run;
    const { hosts, mustWork } = await recorded;
    const leftOut = new Set([...(await withoutTheirSteps(hosts)), ...pausedWorkers(plan).map(({ name }) => name)]);
    const changed = hosts.map(({ name }) => name).filter((name) => !leftOut.has(name));
    const awaited = new Set(mustWork.filter((name) => !leftOut.has(name)));
    if (changed.length + awaited.size === 0) {
        return;
    }
    const demands = new Demands(run, previous, awaited, new Set(changed));
    const asked = new Set([...changed, ...awaited]);
    const watch = new ClusterWatch(pulumi.getStack(), plan, (name) => inputs.access.login(name), asked);
    let status: ClusterStatus | undefined;
    const findMissing = async (): Promise<string[]> => {
        // The master tells when a Node becomes Ready, so its host is asked again only then.
        const again = status ? demands.unmet(status).filter(({ node }) => !node || isReady(node)) : [];
        status = await watch.status(again.map(({ name }) => name));
        return demands.missing(status);
    };
    const missing = await waitFor(findMissing, limits.usual, cluster);
    const findings = status ? findingsOf(status, leavingHosts(plan, previous)) : [];
    const advice = `'${commandLine("status", `--stack ${pulumi.getStack()}`)}' shows all findings.`;
    if (!status || demands.hasFailed(status)) {
        const failed = new Set(status && demands.unmet(status).map(({ name }) => name));
        const lines = inWords([
            ...findings.filter(({ name }) => failed.has(name)),
            ...findings.filter(({ name }) => !failed.has(name)),
        ]);
        const problem =
            missing.length > 0
                ? `The run has waited ${limits.usual} s in vain for ${someNames(missing)}`
                : "No master tells whether the new nodes work";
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

/** What the run asks of the hosts that must work. */
class Demands {
    private readonly began = Date.now();
    private readonly isReplacement: boolean;
    private readonly hasUsersNetwork: boolean;

    /** @param changed the others are awaited for an unfinished run */
    constructor(
        private readonly run: Run,
        private readonly previous: PreviousCluster,
        private readonly awaited: Set<string>,
        private readonly changed: Set<string>,
    ) {
        const { plan } = run;
        this.isReplacement = leavingNodes(plan, previous).length > 0 && addedNodes(plan, previous).length > 0;
        this.hasUsersNetwork =
            plan.network.cni === "none" || (plan.cloudProvider === "external" && plan.addons.length === 0);
    }

    /** The hosts that are worth waiting for. */
    unmet(status: ClusterStatus): HostStatus[] {
        const hasNetwork = status.hosts.some(({ node }) => isReady(node));
        const isPatient = hasNetwork && (this.isReplacement || Date.now() - this.began < limits.forUsersNetwork * 1000);
        return status.hosts.filter((host) => {
            const problems = this.awaited.has(host.name) ? serviceProblems(host, status).length : 0;
            const waitsForUser = this.hasUsersNetwork && !isPatient && lacksNetwork(host);
            const isAway = host.failedAt === "connection" && !this.changed.has(host.name) && !this.isReplacement;
            return problems > Number(waitsForUser) && !isAway;
        });
    }

    missing(status: ClusterStatus): string[] {
        const hosts = this.unmet(status).map(
            ({ name, node }) => `${name} to ${node && !isReady(node) ? "become Ready" : "work"}`,
        );
        return [...hosts, ...(this.awaitsNodes(status) ? ["a master that lists the Nodes"] : [])];
    }

    hasFailed(status: ClusterStatus): boolean {
        const isUnproven = this.isReplacement && !this.hasUsersNetwork && !status.listsNodes;
        return (
            isUnproven ||
            this.awaitsNodes(status) ||
            this.unmet(status).some((host) => this.isReplacement || !this.isExcused(host))
        );
    }

    /** It is no use to wait for masters on which the script does not run. */
    private awaitsNodes({ hosts, listsNodes }: ClusterStatus): boolean {
        const mayAnswer = ({ role, apiServerReady, failedAt }: HostStatus): boolean =>
            role === "master" && (apiServerReady !== undefined || failedAt === "connection");
        return this.awaited.size > 0 && !listsNodes && hosts.some(mayAnswer);
    }

    private isExcused({ name }: HostStatus): boolean {
        const { plan } = this.run;
        const [master, worker] = [plan.masters, plan.workers].map((all) => all.find((one) => one.name === name));
        // The stack file does not tell the workers that an adopted cluster has brought along from new ones.
        const isOnlyAdopted =
            (master?.adopt || (worker && plan.adopted)) && addedNodes(plan, this.previous).includes(name);
        return Boolean(isOnlyAdopted || (master ?? worker)?.drained);
    }
}

/** The names of the hosts of which --target or --exclude has left out a step. */
async function withoutTheirSteps(hosts: ChangedHost[]): Promise<string[]> {
    const steps = hosts.flatMap((host) => host.steps).filter(({ step }) => step === "node");
    const hasRun = await Promise.all(
        steps.map(async ({ resource, update }) => (await resolved(resource.update)) === update),
    );
    return steps.filter((_, index) => !hasRun[index]).map(({ host }) => host);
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
        all.filter((one) => !isPassing(one)).map((one) => ({ ...one, name })),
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
