import { isDeepStrictEqual } from "node:util";
import { filesIn } from "../../../components/hostFiles/delivery";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { hostStepType } from "../../../components/pulumi/pluginTypes";
import { resolved } from "../../../components/pulumi/resolved";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { type Registered, register, registeredClusters } from "./register";

/** What a configuration makes the engine and the hosts do, by the name of the resource. */
export interface Effects {
    /** All inputs. */
    inputs: Record<string, unknown>;
    /** Command and stdin of the steps that run again if these change. */
    updates: Record<string, unknown>;
    /** What affects an existing cluster, the warnings of the run, and the kubeconfig for its users. */
    applied: Record<string, unknown>;
    /** What `prepare` only puts on a node. It has no effect until `maintain` runs there. */
    staged: Record<string, unknown>;
}

/** Parts of files that no step applies to a host that has joined, by the file's path. */
const readAtJoin: Record<string, RegExp> = {
    "/etc/kubeadm-ha/join.yaml": /^(?! *- name: (?!node-ip|provider-id|cloud-provider)).*\n/gm, // all but arguments of kubelet
    "/run/kubeadm-ha/init.conf": /.*/s,
    // The first document is the InitConfiguration. follow-addons neither installs nor deletes an add-on.
    "/etc/kubeadm-ha/kubeadm.yaml": /^.*?\n---\n|\n *(disabled|encryptionAlgorithm): \S+/gs,
    // install_packages (hosts/lib/packages/kubernetes-repositories.sh) returns early on a host that has its programs.
    // A worker has data to retain only when `reset: true` wipes it.
    "/etc/kubeadm-ha/host.conf.new":
        /^(RESET|ANNOUNCED_IP|SERVICE_SUBNETS|RESOLV_CONF|(?<=ROLE='worker'[\s\S]*)RETAIN_DATA_DAYS|(KUBERNETES|CONTAINERD)_(REPOSITORY|(RPM_)?KEY_URL|RPM_URL|PACKAGE))=.*\n/gm,
};

const stagedFile = /^\/etc\/kubeadm-ha\/(kubeadm\.yaml|containerd\.toml|patches\/|files\/)/;
const stagedVariable = /^(ENDPOINT|KUBERNETES_VERSION|CONTAINERD_VERSION|BUNDLE_\w+|\w*PROXY\w*)=.*/gm;

/** Registers a cluster with the name "c" on Pulumi's mocks. */
export async function effectsOf(config: ClusterConfig): Promise<Effects> {
    const { resources, warnings } = await registerQuietly(config);
    const { oidcKubeconfig } = registeredClusters()[0];
    const output = oidcKubeconfig && (await resolved(oidcKubeconfig));
    const effects: Effects = { inputs: {}, updates: {}, applied: { warnings, output }, staged: {} };
    for (const { type, name, inputs: marked, dependencies, protect } of resources) {
        const inputs = revealed(marked) as Registered["inputs"];
        effects.inputs[`${type} ${name}`] = inputs;
        if (name.endsWith("-check-join")) {
            continue; // it changes nothing on a host
        }
        if (type === hostStepType && inputs.update && !inputs.once) {
            const files = filesIn(inputs.stdin).map(({ path, content }) => ({
                path,
                text: content.replace(readAtJoin[path] ?? "", ""),
            }));
            effects.updates[name] = [inputs.update, inputs.stdin];
            effects.applied[name] = [files, inputs.connection, dependencies, protect];
            effects.staged[name] = files.flatMap(({ path, text }): string[] =>
                stagedFile.test(path) ? [text] : (text.match(stagedVariable) ?? []),
            );
        } else {
            const isUsedOnce = type === hostStepType || name.endsWith("-init-host");
            effects.applied[`${type} ${name}`] = [isUsedOnce ? inputs.delete : inputs, protect];
        }
    }
    return effects;
}

/** Returns the names of the resources that are new, gone or different. */
export function differences(before: Record<string, unknown>, after: Record<string, unknown>): string[] {
    return Object.keys({ ...before, ...after }).filter((name) => !isDeepStrictEqual(before[name], after[name]));
}

async function registerQuietly(config: ClusterConfig): Promise<{ resources: Registered[]; warnings: string[] }> {
    const { warn } = console;
    const { stackTraceLimit } = Error;
    const warnings: string[] = [];
    Object.assign(console, { warn: (text: string) => warnings.push(text) });
    Error.stackTraceLimit = 0; // the SDK's traces take half of the time
    try {
        const resources = await register(["c", { ...config, etcdClientKey: "KEY", s3SecretAccessKey: "KEY" }]);
        return { resources, warnings: warnings.sort() };
    } finally {
        Object.assign(console, { warn });
        Error.stackTraceLimit = stackTraceLimit;
    }
}
