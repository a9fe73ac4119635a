import { randomUUID } from "node:crypto";
import { snapshotKeyName } from "../../components/etcd/snapshotStore";
import { type RecoveredFacts, type RecoveredValues, recoveredNames, stashType } from "../../components/pki/recovered";
import { retiredKeysRecord } from "../../components/pki/retiredKeys";
import { addonsType, clusterType, foundingType } from "../../components/pulumi/clusterTypes";
import { storedSecret } from "../../components/pulumi/markedSecrets";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { dependencies } from "../../package.json";
import type { KeysOfSnapshots } from "./keysOnHosts";
import type { Release } from "./ownership";

/** The fields that are read or written here of a resource in the JSON of `pulumi stack export`. */
export interface Resource {
    urn: string;
    type: string;
    custom: boolean;
    id?: string;
    parent?: string;
    provider?: string;
    deletedWith?: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
}

export interface Exported {
    deployment: { resources?: Resource[]; secrets_providers?: unknown };
}

const stackType = "pulumi:pulumi:Stack";
const idType = "random:index/randomUuid:RandomUuid";

export interface NewState {
    project: string;
    /** Name of the stack, and of its cluster. */
    stack: string;
    id: string;
    /** The stack's outputs, from which the program takes the settings that a cluster keeps. */
    outputs: { endpoint: string; [name: string]: unknown };
    facts: RecoveredFacts;
    secrets: RecoveredValues;
    /** Default: none. */
    ofSnapshots?: KeysOfSnapshots;
    /** Default: none. */
    releases?: Release[];
    /** Set if the cluster is still to be created, so that no resource has to find its host. */
    isComplete?: boolean;
}

/**
 * Checks that a state is empty, or that of a recovered cluster.
 * @param exported JSON of `pulumi stack export`
 * @returns the new and the former cluster id of a recovered cluster
 * @throws Error otherwise, or if the state could not have secrets
 */
export function earlierRecovery(exported: string, stack: string): { id: string; formerId?: string } | undefined {
    const { resources = [] } = (JSON.parse(exported) as Exported).deployment;
    const facts = resources.find(({ type, urn }) => type === stashType && nameInUrn(urn).endsWith("-recovered"));
    const id = resources.find(({ type }) => type === idType)?.id;
    if (facts && id) {
        return { id, formerId: (facts.outputs?.output as RecoveredFacts | undefined)?.formerId };
    }
    if (!isEmptyState(exported)) {
        throw new Error(
            `The state of the stack ${stack} is not empty. Nothing was changed.\nIf it has only what a refused 'pulumi up' has left, or if it is damaged: keep a copy ('pulumi stack export'), ${newStack(stack)}, then run this again. Do not run 'pulumi destroy'.`,
        );
    }
    requireSecretsProvider(exported, stack);
    return undefined;
}

export function isEmptyState(exported: string): boolean {
    const { resources = [] } = (JSON.parse(exported) as Exported).deployment;
    return resources.every(({ type }) => type === stackType || type.startsWith("pulumi:providers:"));
}

/** @throws Error if the state could not have secrets */
export function requireSecretsProvider(exported: string, stack: string): void {
    if (!(JSON.parse(exported) as Exported).deployment.secrets_providers) {
        throw new Error(
            `The state of the stack ${stack} names no secrets provider, so it cannot encrypt the keys. Nothing was changed.\nA new stack on Pulumi Cloud has none, nor has one of an old CLI. Set PULUMI_CONFIG_PASSPHRASE, ${newStack(stack, " --secrets-provider passphrase")}, set the stack's secrets again, then run this again. After the next 'pulumi up', 'pulumi stack change-secrets-provider default' returns to Pulumi Cloud's key.`,
        );
    }
}

function newStack(stack: string, options = ""): string {
    return `run 'pulumi stack rm --force --preserve-config ${stack}' and 'pulumi stack init ${stack}${options}'`;
}

/**
 * The fields of a Helm release that exists in the cluster, and that the next run upgrades. Helm refuses to install it again, and
 * Pulumi's import would write its values to the state in plain text.
 * Source: pulumi-kubernetes, provider/pkg/provider/helm_release.go, checkpointRelease
 */
export function existingRelease(namespace: string, name: string): Pick<Resource, "id" | "inputs" | "outputs"> {
    const inputs = { name, namespace };
    return { id: `${namespace}/${name}`, inputs, outputs: { ...inputs, __inputs: storedSecret(inputs) } };
}

/**
 * Returns a state with the cluster's id and secrets, from which `pulumi up` creates all other resources. The resources
 * have the form in which the engine writes them (test/fixtures). `pulumi stack import` encrypts the secrets.
 * @param exported JSON of `pulumi stack export`, of an empty stack
 */
export function recoveredState(
    exported: string,
    { project, stack, id, outputs, facts, secrets, ofSnapshots, releases = [], isComplete }: NewState,
): string {
    const urn = (types: string[], name: string): string =>
        `urn:pulumi:${stack}::${project}::${types.join("$")}::${name}`;
    const component = (types: string[], name: string, parent?: Resource): Resource => ({
        urn: urn(types, name),
        type: types[types.length - 1],
        custom: false,
        parent: parent?.urn,
    });
    const custom = (types: string[], name: string, parent?: Resource, provider?: Resource): Resource => ({
        ...component(types, name, parent),
        custom: true,
        id: randomUUID(),
        provider: provider && `${provider.urn}::${provider.id}`,
    });
    const root = { ...component([stackType], `${project}-${stack}`), outputs };
    const builtIn = custom(["pulumi:providers:pulumi"], "default");
    const version = { version: dependencies["@pulumi/random"] };
    const random = {
        ...custom(["pulumi:providers:random"], `default_${version.version.replaceAll(".", "_")}`),
        inputs: version,
        outputs: version,
    };
    const cluster = component([clusterType], stack, root);
    const founding = component([clusterType, foundingType], `${stack}-first-master`, cluster);
    const uuid = custom([clusterType, foundingType, idType], `${stack}-id`, founding, random);
    const stash = (name: string, input: unknown): Resource => ({
        ...custom([clusterType, stashType], name, cluster, builtIn),
        inputs: { input },
        outputs: { input, output: input },
    });
    const { snapshotKey, retired = [] } = ofSnapshots ?? {};
    const bytes = (name: string, base64: string): Resource => ({
        ...custom([clusterType, "random:index/randomBytes:RandomBytes"], name, cluster, random),
        inputs: { length: 32 },
        outputs: {
            length: 32,
            base64: storedSecret(base64),
            hex: storedSecret(Buffer.from(base64, "base64").toString("hex")),
        },
    });
    const addons = component([clusterType, addonsType], `${stack}-addons`, cluster);
    const settings = {
        version: dependencies["@pulumi/kubernetes"],
        clusterIdentifier: `${stack}-addons`,
        kubeconfig: kubeconfigWithoutUser(outputs.endpoint),
    };
    const kubernetes = {
        ...custom([clusterType, addonsType, "pulumi:providers:kubernetes"], `${stack}-addons`, addons),
        inputs: settings,
        outputs: settings,
    };
    const release = ({ resource, name, namespace }: Release): Resource => ({
        ...custom(
            [clusterType, addonsType, "kubernetes:helm.sh/v3:Release"],
            `${stack}-addons-${resource}`,
            addons,
            kubernetes,
        ),
        ...existingRelease(namespace, name),
        deletedWith: uuid.urn,
    });
    const state = JSON.parse(exported) as Exported;
    state.deployment.resources = [
        root,
        builtIn,
        random,
        cluster,
        founding,
        { ...uuid, id, outputs: { id, result: id } },
        stash(recoveredNames(stack).facts, facts),
        ...(isComplete ? [stash(recoveredNames(stack).done, true)] : []),
        ...Object.entries(secrets).map(([name, value]) => stash(name, storedSecret(value))),
        ...(snapshotKey ? [bytes(snapshotKeyName(stack), snapshotKey)] : []),
        ...(retired.length > 0 ? [stash(`${stack}-${retiredKeysRecord}`, storedSecret(retired))] : []),
        ...(releases.length > 0 ? [addons, kubernetes, ...releases.map(release)] : []),
    ];
    return JSON.stringify(state);
}

/** Until `pulumi up` has set the real one. Without any, the provider would use the user's own cluster. */
function kubeconfigWithoutUser(endpoint: string): string {
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "recovered", cluster: { server: `https://${endpoint}` } }],
        contexts: [{ name: "recovered", context: { cluster: "recovered" } }],
        "current-context": "recovered",
    });
}
