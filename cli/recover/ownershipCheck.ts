import type { KubernetesObject } from "../../components/addons/manifest";
import { generationOf, keyOrder } from "../../components/hostFiles/encryptionConfiguration";
import { etcdEndpoints, lostMembers, memberEndpoint } from "../../components/hostFiles/etcdEndpoints";
import type { Asked } from "../../components/hostReport/askHosts";
import { type FailedAt, failedAtInWords, mayBeLost } from "../../components/ssh/failure";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { Protections } from "../../config/safeDefaults";
import type { ClusterConfig } from "../../config/schema/cluster";
import { newest } from "../../config/upgradePolicy";
import { inCluster, type Ownership, releasesIn } from "./ownership";

/** A host in one of its roles, with its answer. */
export type Member = Extract<Asked<Ownership>, { answer: Ownership }>;

/** A running cluster that fits the stack file. */
export interface FoundCluster {
    members: Member[];
    masters: Member[];
    /** The answer of a master whose API server runs. */
    api: Ownership;
    formerId?: string;
    /** What the cluster has, although the stack file need not say so. */
    kept: Protections;
    /** Workers that the stack file does not have. */
    unlisted: string[];
}

/**
 * Checks that all hosts answer, and belong to one cluster in the roles that the stack file gives them.
 * @param ids the former and the new cluster id, if the command has run before
 * @throws Error with all reasons
 */
export function checkedMembers(asked: Asked<Ownership>[], ids?: (string | undefined)[]): Member[] {
    refuse(asked.flatMap((host) => ("silent" in host ? unaskedWords(host) : strangerWords(host))));
    const members = asked as Member[];
    const first = members.find(({ role }) => role === "master") as Member;
    const known = ids ?? [idOf(members)];
    refuse(
        members.flatMap(({ name, answer: { ca, id } }) => {
            if (!id.every((one) => /^[0-9a-f-]+$/.test(one))) {
                return `${name} has a damaged file in /var/lib/kubeadm-ha/cluster-id. Remove it.`;
            }
            if (ca.length > 0 && !ca.some((one) => first.answer.ca.includes(one))) {
                return `${name} and ${first.name} belong to different clusters: their CAs differ. Check their addresses.`;
            }
            return id.length === 0 || known.includes(id[0])
                ? []
                : `${name} belongs to another stack than ${ids ? "this one" : "the other hosts"}: its cluster id is ${id[0]}. Check its address.${ids ? "" : " If an earlier recovery has reached only some hosts, run it again in its stack; if that is gone, remove /var/lib/kubeadm-ha/cluster-id on this host."}`;
        }),
    );
    return members;
}

function unaskedWords({ name, silent, failedAt }: { name: string; silent: string; failedAt: FailedAt }): string {
    const advice = mayBeLost(failedAt)
        ? "Start it, or check its address. If it will not come back, set 'lost: true' on it."
        : "Correct that, then run this again.";
    return `${name} ${failedAtInWords(failedAt)}: ${silent}\n  ${advice}`;
}

/**
 * Checks that a new stack with this file can continue the cluster.
 * @param given the stack file's `encryption`, which the plan does not tell from `false` if it is not set
 * @param network the objects of its pod network
 * @throws Error with all reasons
 */
export function foundCluster(
    plan: ClusterPlan,
    given: ClusterConfig["encryption"],
    network: KubernetesObject[],
    members: Member[],
): FoundCluster {
    const masters = members.filter(({ role }) => role === "master");
    const rotating = members.filter(({ answer }) => answer.ca.length > 1).map(({ name }) => name);
    if (rotating.length > 0) {
        refuse([
            `A CA rotation is unfinished on ${rotating.join(", ")}, and hosts have the keys of only one of its two PKIs. Import a backup of the state from this rotation (docs/emergencies.md#import-an-earlier-state).`,
        ]);
    }
    const api = masters.find(({ answer }) => answer.node.length > 0)?.answer;
    if (!api) {
        refuse(["No API server answers. Start the masters, so that etcd has its quorum."]);
    }
    const { audit, encrypted, key } = masters[0].answer;
    const [generation] = key.map(generationOf);
    const phase = generation === 0 ? { generation, rotate: "read" as const } : { generation };
    const kept: Protections = {
        ...(audit[0]?.endsWith("/kubeadm-ha-audit-policy.yaml") && { audit: "metadata" }),
        ...(key.length > 0 && { encryption: { resources: encrypted, ...phase } }),
    };
    const listed = [...members, ...plan.lost].map(({ name }) => name);
    const unlisted = (role: string): string[] =>
        (api as Ownership).node
            .map((line) => line.split(" "))
            .flatMap(([name, has]) => (has === role && !listed.includes(name) ? name : []));
    const encryption = given === undefined ? kept.encryption : plan.encryption;
    refuse([
        ...disagreements(masters),
        ...otherSettings(plan, members, masters[0].answer),
        ...otherNetwork(plan, network, api as Ownership),
        ...otherEncryption(encryption, masters),
        ...[...unlisted("master").map((name) => `master ${name}`), ...unlistedMembers(plan, masters)].map(
            (what) => `The stack file lacks the ${what}. List it; if it will not come back, with 'lost: true'.`,
        ),
    ]);
    return { members, masters, api: api as Ownership, formerId: idOf(members), kept, unlisted: unlisted("worker") };
}

function idOf(members: Member[]): string | undefined {
    return [...members.filter(({ role }) => role === "master"), ...members].flatMap(({ answer }) => answer.id)[0];
}

function strangerWords({ name, role, answer }: Member): string[] {
    if (answer.role.length === 0) {
        return [
            `${name} is no ${role} of a cluster of kubeadm-ha. Check its address. If it is new, remove its entry, and add it after the recovery.`,
        ];
    }
    const [has] = answer.name;
    return answer.role[0] === role && has === name
        ? []
        : [`${name} is the ${answer.role[0]} ${has} of its cluster, not the ${role} ${name}. Correct its entry.`];
}

function disagreements([first, ...others]: Member[]): string[] {
    return others.flatMap(({ name, answer: { digest } }) => {
        const differing = [...digest, ...first.answer.digest]
            .filter((line) => !digest.includes(line) || !first.answer.digest.includes(line))
            .map((line) => line.split(/\s+/)[1]);
        return differing.length === 0
            ? []
            : `${first.name} and ${name} differ in ${[...new Set(differing)].join(", ")} in /etc/kubernetes/pki. Copy the right files to the other master, or switch it off and set 'lost: true' on it.`;
    });
}

function otherSettings(plan: ClusterPlan, members: Member[], master: Ownership): string[] {
    const nodes = members.filter(({ role }) => role !== "etcd");
    const compared: [setting: string, has: unknown, wanted: unknown][] = [
        ["kubernetesVersion", newest(nodes.flatMap(({ answer }) => answer.version)), plan.kubernetesVersion],
        ["etcd.topology", master.etcd[0], plan.etcd.topology === "stacked" ? "stacked" : "external"],
        ["pki.generation", Number(master.generation[0] ?? 1), plan.pki.generation],
        ["pki.rotate", "none", plan.pki.rotate ?? "none"],
        ["pki.external", master.externalCa.length > 0 ? "set" : "not set", plan.pki.external ? "set" : "not set"],
        ["adopt", master.adopted[0] === "yes", plan.adopted],
        ["adoption", master.adopted[0] === "managed" ? "managed" : "not set", plan.adoption ?? "not set"],
    ];
    return compared
        .filter(([, has, wanted]) => has !== wanted)
        .map(
            ([setting, has, wanted]) =>
                `${setting} is ${has} in the cluster, and ${wanted} in the stack file. Set it to what the cluster has.`,
        );
}

/** Other stacks compare the add-on with that in their state. */
function otherNetwork(plan: ClusterPlan, objects: KubernetesObject[], api: Ownership): string[] {
    const { cni } = plan.network;
    const has =
        cni === "cilium"
            ? releasesIn(api.release, plan).some(({ resource }) => resource === "network")
            : inCluster(api, objects).some(({ object }) => objects.includes(object));
    return has || cni === "none"
        ? []
        : [
              "The cluster does not have the pod network of the stack file, and two do not work together. Set network.cni to the add-on that it has, or to none.",
          ];
}

/** In an interrupted phase of a rotation, only some masters have the configured keys. `pulumi up` continues it. */
function otherEncryption(wanted: ClusterPlan["encryption"], masters: Member[]): string[] {
    const names = [...new Set(masters.flatMap(({ answer }) => answer.key))];
    const generations = names.map(generationOf);
    const twice = names.filter((_, at) => generations.filter((one) => one > 0 && one === generations[at]).length > 1);
    if (twice.length > 0) {
        return [`The masters have different encryption keys of the same generation: ${twice.join(", ")}.`];
    }
    const inWords = (order: number[], resources: string[]): string =>
        order.some(Boolean) ? `${order.map((one) => one || "plain text").join(", ")} for ${resources}` : "none";
    const configured = wanted ? inWords(keyOrder(wanted), wanted.resources) : "none";
    const present = masters.map(({ answer }) => inWords([...new Set(answer.key.map(generationOf))], answer.encrypted));
    return present.includes(configured)
        ? []
        : [
              `The generations of the encryption keys are ${[...new Set(present)].join(" or ")} on the masters, and ${configured} in the stack file. Set 'encryption' to the cluster's phase (docs/security.md#encryption-at-rest).`,
          ];
}

function unlistedMembers(plan: ClusterPlan, masters: Member[]): string[] {
    const listed = [...(etcdEndpoints(plan) ?? []), ...lostMembers(plan).map(memberEndpoint)];
    const used = masters.flatMap(({ answer }) => answer.etcdServers[0]?.split(",") ?? []);
    return plan.etcd.topology === "external" && masters[0].answer.etcd[0] === "external"
        ? [...new Set(used)].filter((one) => !listed.includes(one)).map((one) => `etcd member ${one}`)
        : [];
}

function refuse(reasons: string[]): void {
    if (reasons.length > 0) {
        const list = [...new Set(reasons)].map((words) => `- ${words}`);
        throw new Error(["The cluster cannot be taken into this stack:", ...list, "Nothing was changed."].join("\n"));
    }
}
