import type { HostStateInputs } from "../nodes/hostStates";
import { type Difference, differenceInWords, type HostAnswer, wordsOf } from "./hostAnswer";
import { nodeDifferences } from "./nodeDifferences";

/** Changes by hand on a host, in words. */
export interface Drift {
    /** Those that the host's steps undo when they run again. */
    undone: string[];
    /** Those that a person undoes or accepts, and missing labels, which have resources of their own. */
    left: string[];
}

/** Settings that the steps write again, on every host and on masters. */
const restored = /kubeadm-ha|^\/proc\/sys\/|\/kubelet\/config\.yaml$/;
const restoredOnMasters =
    /\/pki\/|\/kubernetes\/files\/|\/admin\.conf$|\/manifests\/(etcd|kube-(apiserver|controller-manager|scheduler))\.yaml$/;
/** The steps recognize a master by these, and would refuse a host that has lost them. */
const needed = /\/(etcd|kube-apiserver)\.yaml$|\.conf$/;

/** Compares a host with what the steps have set up, and with the configuration of its Node. */
export function driftOf(
    { facts, faults, troubles = [], differences, nodes }: HostAnswer,
    host: HostStateInputs,
): Drift {
    const own = nodes.find(({ name }) => name === host.name);
    if (facts.membership !== "joined" || (host.settings.includes("RESET='yes'") && host.node && !own)) {
        return { undone: [], left: ["is not a part of the cluster"] };
    }
    const isUndone = ({ kind, setting, harm }: Difference) =>
        !harm &&
        (restored.test(setting) || (host.role === "master" && restoredOnMasters.test(setting))) &&
        !(kind === "missing" && setting.startsWith("/etc/kubernetes/") && needed.test(setting)) &&
        !host.settings.includes("ADOPTED='yes'"); // the steps leave most settings of adopted nodes as they are
    // kubeadm's own label is no change by hand.
    const ofNode = own && host.node ? nodeDifferences(own, host.node).filter(({ kind }) => kind !== "exclusion") : [];
    return {
        undone: [
            ...faults.map(({ words }) => words),
            ...wordsOf(facts.stopped).map((unit) => `${unit} does not run`),
            ...wordsOf(facts.disabled).map((unit) => `${unit} does not start at the next boot`),
            ...differences.filter(isUndone).map(differenceInWords),
        ],
        left: [
            ...troubles.filter(({ level }) => level === "red").map(({ words }) => words),
            ...ofNode.filter(({ kind }) => kind === "label").map(({ words }) => words),
            ...[
                ...differences.filter((one) => !isUndone(one)).map(differenceInWords),
                ...ofNode.filter(({ kind }) => kind !== "label").map(({ words }) => words),
            ].map((words) => `${words} (pulumi up does not undo this)`),
        ],
    };
}
