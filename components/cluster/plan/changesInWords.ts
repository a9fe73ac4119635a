import { type ClusterPlan, listedNames } from "../../../config/clusterPlan";
import { commandLine } from "../../../config/commandLine";
import { masked, maskedValue } from "../../../config/validation/secrets";
import { maintainedVersion } from "../../hostFiles/maintainCommand";
import { isBooting, type MachineFacts, nextRecord } from "../../machines/machineRecord";
import { kinds } from "../../pulumi/resourceNames";
import { type StepName, storedArguments } from "../../pulumi/steps";
import type { DueStep } from "../../ssh/plannedSteps";
import { joinedMasters, leavingHosts, type PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";
import { nothingChanges } from "./nothingChanges";
import { reachedFoundations } from "./pausedWorkers";

type Step = Pick<DueStep, "step" | "change" | "update" | "formerUpdate">;

interface DueHost {
    name: string;
    steps: Step[];
    /** Names of its records that are deleted. */
    deleted: string[];
}

/** What a run has found to do. */
export interface DueWork {
    hosts: DueHost[];
    /** Names of the hosts with another address or login. */
    newLogins?: string[];
    machines?: MachineFacts[];
    renewsCertificates?: boolean;
    /** Whether this preview has stand-ins for addresses. Then a step can differ only because of them. */
    hasStandIns?: boolean;
}

interface Facts extends DueWork {
    previous: PreviousCluster;
    rotates: boolean;
    /** What the masters get although their settings do not show it. */
    keys: string[];
}

const ofHost = "new scripts or settings of the host, without a drain";
const ofVirtualIp = "new settings for the virtual IP address";
const rolling = "(rolling update)";
const ofEtcdMembers = "restarts its API server with other etcd members";

/** Says what is risky in a run. Other lines of the summary name the hosts that join, and the order of an upgrade or a maintenance. */
export function changesInWords(plan: ClusterPlan, previous: PreviousCluster, work: DueWork): string[] {
    const { newLogins = [], machines = [], renewsCertificates } = work;
    const hosts = work.hosts.map((host) => ({
        ...host,
        steps: host.steps.filter((one) => one.change !== "connection"),
    }));
    const due = hosts.flatMap(({ steps }) => steps);
    const rotation = rotationInWords(plan, previous);
    const keys = phrases(
        rotation && "other CAs",
        renewsCertificates && "new certificates",
        due.some((one) => one.step === "encryption" && hasOtherArguments(one)) && "other encryption keys",
    );
    const facts = { ...work, previous, rotates: Boolean(rotation), keys };
    const fates = fatesOf(plan, previous, machines);
    const byName = new Map(hosts.map((host) => [host.name, host]));
    const checked = new Set(machines.filter((one) => one.isInUse && isBooting(one)).map(({ name }) => name));
    const changesOf = (name: string): string[] =>
        changesOfHost(byName.get(name) ?? { name, steps: [], deleted: [] }, fates.get(name), checked.has(name), facts);
    const names = [...new Set([...byName.keys(), ...fates.keys(), ...newLogins, ...checked])];
    const groups = Map.groupBy(names.sort(new Intl.Collator("en", { numeric: true }).compare), (name) =>
        changesOf(name).join("; "),
    );
    // New masters join after the running ones have restarted.
    const masters = joinedMasters(previous).filter(({ name }) => !plan.lost.some((lost) => lost.name === name));
    const stopsApi =
        masters.length === 1 &&
        changesOf(masters[0].name).some((one) => one.endsWith(rolling) || one === ofEtcdMembers);
    const lines = phrases(
        rotation,
        rotation && usersInRotation(plan),
        renewsCertificates && "The masters' certificates are due for renewal.",
        ...[...groups].map(([words, all]) => words && `${all.length > 1 ? "Each of " : ""}${someNames(all)} ${words}.`),
        stopsApi && "A cluster with one master has no API while that restarts.",
    );
    const isIdle = lines.length === 0 && due.length === 0 && hosts.every(({ deleted }) => deleted.length === 0);
    return isIdle && previous.changes.ended === previous.changes.attempt ? [nothingChanges] : lines.map(masked);
}

/** Each phrase continues the host's name. @param isChecked whether its machine changes */
function changesOfHost(host: DueHost, fate: string | undefined, isChecked: boolean, facts: Facts): string[] {
    const { previous, hasStandIns, newLogins } = facts;
    const { role } = previous.hosts.get(host.name) ?? {};
    const hasNewLogin = newLogins?.includes(host.name);
    const find = (...among: StepName[]): Step | undefined => host.steps.find(({ step }) => among.includes(step));
    const loses = (...among: StepName[]): boolean =>
        host.deleted.some((record) => among.some((step) => step === previous.records.get(record)?.step));
    // Another address, or another way to become root, changes all steps of a host.
    const says = (step: Step | undefined, certain: string, possible: string): string | undefined =>
        step &&
        (step.change === "new" || (step.change === "inputs" && !hasStandIns && !hasNewLogin) ? certain : possible);
    const [node, etcd, backEnds] = [find("node"), find("etcd-endpoints"), find("back-ends")];
    const anyHost = [
        find("containerd") && "is drained and gets a new containerd, if it has version 1",
        find("drain")?.change === "new" && "is drained, and stays cordoned",
        ...(backEnds ? portChanges(backEnds) : []),
    ];
    const instead = fate ?? (find("rejoin") && "is set up again on a new disk, without a drain");
    if (instead || backEnds?.change === "new" || !(previous.joined.has(host.name) || role === "load-balancer")) {
        return phrases(instead ?? (backEnds && "is set up"), ...anyHost);
    }
    const changes = phrases(
        node && changeOfNode(node, role === "master", facts),
        find("maintain-etcd") && "restarts etcd if its version, its settings or its CA differ",
        etcd?.change !== "new" && says(etcd, ofEtcdMembers, "may get other etcd members"),
        says(backEnds, "reloads nginx with new backends or settings", "may reload nginx"),
        ...anyHost,
        loses("drain") && "is uncordoned",
        loses("virtual-ip", "peer")
            ? `gets ${ofVirtualIp}`
            : says(find("virtual-ip", "peer"), `gets ${ofVirtualIp}`, `may get ${ofVirtualIp}`),
        isChecked && role !== "load-balancer" && "is checked for the loss of its disk",
        hasNewLogin && "has a new address or login",
    );
    const first = find(...kinds.first);
    const small = first && facts.rotates ? "gets other CAs" : says(first, `gets ${ofHost}`, `may get ${ofHost}`);
    return changes.length > 0 ? changes : phrases(small);
}

function phrases(...all: (string | false | undefined)[]): string[] {
    return all.filter((one): one is string => Boolean(one));
}

/** Of the hosts that go, and of load balancers that begin anew. */
function fatesOf(plan: ClusterPlan, previous: PreviousCluster, machines: MachineFacts[]): Map<string, string> {
    const listed = listedNames(plan);
    const each = (hosts: { name: string }[], words: string): [string, string][] =>
        hosts.filter(({ name }) => previous.hosts.has(name)).map(({ name }) => [name, words]);
    const leaving = Object.groupBy(leavingHosts(plan, previous), ({ role }) => role);
    const rebuilt = machines.filter(
        (one) =>
            one.role === "load-balancer" && nextRecord(one).rebuilds > (previous.machines.get(one.name)?.rebuilds ?? 0),
    );
    return new Map([
        ...[...previous.records.values()]
            .filter(({ host, step }) => !step && !listed.has(host))
            .map(({ host, lost }): [string, string] => [
                host,
                lost ? "was removed earlier: only its state is deleted, and nothing runs" : "is removed",
            ]),
        ...each([...(leaving.master ?? []), ...(leaving.worker ?? [])], "is drained, then wiped"),
        ...each(leaving.etcd ?? [], "is wiped"),
        ...each(leaving["load-balancer"] ?? [], "is removed"),
        ...each(plan.lost, "is marked lost: another host removes it from the cluster, and nothing runs on it"),
        ...each(plan.lostLoadBalancers, "is marked lost: nothing runs on it"),
        ...each(rebuilt, "is set up again, because its machine changes"),
    ]);
}

/** The step's arguments are the version, and a digest of the settings. Only the host knows which of its programs they affect. */
function changeOfNode(node: Step, isMaster: boolean, { keys, rotates, hasStandIns }: Facts): string {
    const restarts = `and restarts ${isMaster ? "its control plane" : "kubelet"} ${rolling}`;
    const gets = isMaster ? keys : phrases(rotates && "other CAs");
    const [from, to] = [node.formerUpdate, node.update].map(maintainedVersion);
    const hasSettings = !hasStandIns && node.change !== "new" && hasOtherArguments(node);
    if (from && to && from !== to) {
        return `is drained, gets ${[`Kubernetes ${to}`, ...gets].join(" and ")}, ${restarts}`;
    }
    if (gets.length > 0) {
        return `gets ${phrases(...gets, hasSettings && "new settings").join(" and ")}, ${restarts}`;
    }
    return hasSettings
        ? `gets new settings, and may restart ${isMaster ? "its control plane, " : ""}kubelet and containerd ${rolling}`
        : "is compared with the configuration, and restarts only what differs";
}

/** What precedes a step's arguments depends on the login. */
export function hasOtherArguments({ step, update, formerUpdate }: Step): boolean {
    return `${storedArguments(step, update)}` !== `${storedArguments(step, formerUpdate)}`;
}

function portChanges({ step, update, formerUpdate }: Step): string[] {
    const [old, next] = [formerUpdate, update].map((one) => new Set(storedArguments(step, one)));
    return [
        ...[...next].filter((port) => !old.has(port)).map((port) => `opens port ${maskedValue(port)}`),
        ...[...old].filter((port) => !next.has(port)).map((port) => `closes port ${maskedValue(port)}`),
    ];
}

function usersInRotation({ users = [], pki }: ClusterPlan): string | false {
    const names = users.map(({ name }) => name).join(", ");
    const words = {
        trust: `After this run, make the kubeconfigs of ${names} again with '${commandLine("kubeconfig", "NAME")}'. The present ones stop working in phase 2.`,
        sign: `The kubeconfigs of ${names} stop working unless they were made after phase 1.`,
    };
    return users.length > 0 && pki.rotate !== undefined && words[pki.rotate];
}

/** After a run that has stopped, some nodes have its phase, and others still have the one before. */
function rotationInWords({ pki }: ClusterPlan, previous: PreviousCluster): string | undefined {
    const positionOf = ({ generation = 1, rotate }: { generation?: number; rotate?: string }): number =>
        3 * generation + [undefined, "trust", "sign"].indexOf(rotate) - 1;
    const to = positionOf(pki);
    const from = [reachedFoundations(previous), previous.applied && (previous.applied.config.pki ?? {})]
        .flatMap((one) => (one ? positionOf(one) : []))
        .find((position) => position !== to);
    if (from === undefined || !previous.isInitialized) {
        return undefined;
    }
    const phase = ["trusts new CAs", "signs with the new CAs", "removes the old CAs"][to % 3];
    return to < from
        ? "The CA rotation goes back to an earlier phase."
        : `CA rotation, phase ${(to % 3) + 1} of 3: the cluster ${phase}.${to > from + 1 ? " This skips a phase." : ""}`;
}
