import { type Finding, inAMinute, red, yellow } from "./finding";
import { type HostAnswer, type NodeAnswer, wordsOf } from "./hostAnswer";

/** A PersistentVolumeClaim that no pod can use. */
export interface ClaimProblem extends Finding {
    /** NAMESPACE/NAME */
    claim: string;
}

/** Milliseconds in which a driver usually makes and mounts a volume. */
const patience = 120_000;

/** The fields of one kind of line, by the name of its object. The last line of an object counts. */
type Lines = Map<string, string[]>;

interface Storage extends Record<"volumes" | "classes" | "waiting" | "events", Lines> {
    nodes: NodeAnswer[];
    now: number;
}

/** Finds the claims that cannot be bound or mounted, with their causes. */
export function claimProblems({ storage: lines = [], nodes }: HostAnswer, now: number): ClaimProblem[] {
    const [claims, volumes, classes, waiting, events] = ["claim", "volume", "class", "waiting", "event"].map(
        (kind): Lines => new Map(lines.filter(([one]) => one === kind).map(([, name, ...rest]) => [name, rest])),
    );
    const storage = { volumes, classes, waiting, events, nodes, now };
    return [...claims].flatMap(([claim, [phase, created, className, volume]]) => {
        const found =
            phase === "Pending" ? whyUnbound(claim, created, className, storage) : whyUnusable(claim, volume, storage);
        return found ? { ...found, claim, words: `the claim ${claim} ${found.words}` } : [];
    });
}

function whyUnbound(claim: string, created: string, className: string, storage: Storage): Finding | undefined {
    const { volumes, classes, waiting, events, now } = storage;
    const [mode, provisioner] = classes.get(className) ?? [];
    const [pod, podCreated] = waiting.get(claim) ?? [];
    if (!provisioner) {
        const cause = className
            ? `its StorageClass ${className} does not exist`
            : "it has no StorageClass, and no free volume fits it";
        const words = `cannot be bound: ${cause}`;
        const wanted = className ? `the StorageClass ${className}` : "a default StorageClass";
        const advice = `install a storage driver with ${wanted}: docs/serve-an-application.md#provide-storage`;
        const mayFindVolume = [...volumes.values()].some(([phase]) => phase === "Available");
        return mayFindVolume ? redAfter(created, now, words, advice) : red(words, advice);
    }
    const needsPod = mode === "WaitForFirstConsumer";
    if (needsPod && !pod) {
        return undefined;
    }
    const [said] = events.get(`PersistentVolumeClaim/${claim}`) ?? (needsPod ? events.get(`Pod/${pod}`) : []) ?? [];
    const cause = unquoted(said) ?? `its provisioner ${provisioner} has made no volume`;
    return redAfter(needsPod ? podCreated : created, now, `cannot be bound: ${cause}`, describe(claim));
}

function whyUnusable(claim: string, volume: string, storage: Storage): Finding | undefined {
    const { volumes, waiting, events, nodes, now } = storage;
    if (!volumes.has(volume)) {
        return red(`has lost its volume ${volume}`, "create that PersistentVolume again, or delete the claim");
    }
    const [, hostPath, ...affinity] = volumes.get(volume) ?? [];
    const terms = affinity.map(requirementsOf);
    // Each driver has its own label for a node's name. Others are for zones.
    const tiedTo = terms.flat().flatMap(({ key, values }) => (/host|node/.test(key) ? values : []));
    const advice =
        tiedTo.length > 0
            ? `bring its data back; to delete the claim instead, so that it can be made again, set allowLossOf: [${tiedTo.join(", ")}] and run 'pulumi up'`
            : describe(claim);
    const [pod, created] = waiting.get(claim) ?? [];
    if (terms.length > 0 && !terms.some((term) => nodes.some((node) => fits(node, term)))) {
        const places = terms.flat().flatMap(({ values }) => values);
        const words = `has its volume on ${places.join(", ")}, where the cluster has no node`;
        return (pod ? red : yellow)(words, advice);
    }
    // kubelet names the volume, and containerd the folder that it cannot create.
    const said = unquoted(events.get(`Pod/${pod}`)?.[0]) ?? "";
    const isAboutIt = [`"${volume}"`, hostPath].some((name) => name && said.includes(name));
    return isAboutIt ? redAfter(created, now, `cannot be mounted: ${said}`, advice) : undefined;
}

interface Requirement {
    key: string;
    values: string[];
}

/** @param term of a volume's node affinity: "KEY=VALUE,VALUE, KEY=VALUE," */
function requirementsOf(term: string): Requirement[] {
    return wordsOf(term).map((one) => {
        const [key, values] = one.split("=");
        return { key, values: values.split(",").slice(0, -1) };
    });
}

function fits({ labels }: NodeAnswer, term: Requirement[]): boolean {
    return term.every(({ key, values }) => values.some((value) => labels.includes(`${key}=${value}`)));
}

function unquoted(text: string | undefined): string | undefined {
    return text?.slice(1, -1).replaceAll('\\"', '"');
}

function redAfter(since: string, now: number, words: string, advice: string): Finding {
    return now - Date.parse(since) < patience ? yellow(words, inAMinute) : red(words, advice);
}

function describe(claim: string): string {
    const [namespace, name] = claim.split("/");
    return `see 'kubectl describe pvc ${name} --namespace ${namespace}', and the log of its storage driver`;
}
