import { commandType, hostStepType } from "../../../components/pulumi/pluginTypes";
import { versions } from "../../../toolchain/versions";

/** Resource in the JSON of `pulumi stack export`, with the fields that are changed here. */
interface Resource {
    urn: string;
    id?: string;
    type: string;
    provider?: string;
    inputs?: Record<string, unknown>;
    outputs?: Record<string, unknown>;
    dependencies?: string[];
    propertyDependencies?: Record<string, string[] | null>;
    deletedWith?: string;
}

interface Deployment {
    deployment: { resources: Resource[] };
}

const nameOf = ({ urn }: Resource) => urn.split("::").at(-1) as string;

/**
 * Returns a state as version 0.1.0 left it. It has no cluster ID and no record of the initialization host. Every step is
 * a resource of the command plugin. The PKI of an adopted cluster is stored in the resource that read it.
 * @param exported JSON of `pulumi stack export --show-secrets`
 */
export function leftByVersion010(exported: string): string {
    const state = JSON.parse(withCommands(exported)) as Deployment;
    const source = state.deployment.resources.find((resource) => nameOf(resource).endsWith("-pki-source"));
    if (source) {
        source.inputs = { ...source.inputs, create: "read-pki", stdin: "" };
        source.outputs = { ...source.outputs, create: "read-pki", stdin: "", stdout: source.outputs?.stdin };
    }
    for (const { outputs } of state.deployment.resources) {
        delete outputs?.record;
    }
    return withoutResources(JSON.stringify(state), /-(init-host|id|hold|deletion-guard|pki-source-read)$/);
}

/** Turns every HostStep into a `remote.Command` with other inputs. So each step has changed. */
function withCommands(exported: string): string {
    const state = JSON.parse(exported.replaceAll(hostStepType, commandType)) as Deployment;
    const { resources } = state.deployment;
    const ofType = (type: string) => resources.find((resource) => resource.type === type);
    const provider =
        ofType("pulumi:providers:command") ?? commandProvider(ofType("pulumi:providers:random") as Resource);
    for (const step of resources.filter(
        ({ type, provider }) => type === commandType && provider?.includes(":providers:kubeadm-ha::"),
    )) {
        const { connection = { host: "none" }, delete: last, lastStdin: stdin = "", stdout } = step.outputs ?? {};
        step.inputs = { connection, create: "earlier", stdin, ...(last !== undefined && { delete: last }) };
        step.outputs = { ...step.inputs, stdout, stderr: "" };
        step.provider = `${provider.urn}::${provider.id}`;
    }
    // It must be listed before the resources that use it.
    state.deployment.resources = [provider, ...resources.filter((resource) => resource !== provider)];
    return JSON.stringify(state);
}

/** @param other the provider of a different plugin */
function commandProvider(other: Resource): Resource {
    const version = { version: versions.command };
    const name = `command::default_${versions.command.replaceAll(".", "_")}`;
    const urn = other.urn.replace(/random::\S+$/, name);
    return { ...other, urn, type: "pulumi:providers:command", inputs: version, outputs: version };
}

/** Removes the resources with matching names from a state, and all dependencies on them. */
export function withoutResources(exported: string, names: RegExp): string {
    const state = JSON.parse(exported) as Deployment;
    const { resources } = state.deployment;
    const kept = (urns: string[] | null | undefined) => urns?.filter((urn) => !names.test(urn));
    for (const resource of resources) {
        resource.dependencies = kept(resource.dependencies);
        for (const [property, urns] of Object.entries(resource.propertyDependencies ?? {})) {
            (resource.propertyDependencies as Record<string, unknown>)[property] = kept(urns) ?? null;
        }
        if (resource.deletedWith && names.test(resource.deletedWith)) {
            delete resource.deletedWith;
        }
    }
    state.deployment.resources = resources.filter((resource) => !resource.id || !names.test(nameOf(resource)));
    return JSON.stringify(state);
}
