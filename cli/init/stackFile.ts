import { isDeepStrictEqual } from "node:util";
import { isMap, parseDocument, YAMLMap } from "yaml";
import { isTree, type Tree } from "../../config/files/tree";
import { writeYaml } from "../../config/files/writeYaml";
import type { ClusterConfig } from "../../config/schema/cluster";
import { clusterKey } from "../stack/clusterHosts";
import { secretPlaceholder } from "./carriedSecrets";

/** The settings that come first, with their comments. */
const comments: Record<string, string> = {
    kubernetesVersion: "To upgrade, change this and run 'pulumi up'.",
    runner: "",
    ssh: "The key of each host must be in knownHosts.",
    endpoint: "",
    virtualIp: "",
    loadBalancer: "",
    loadBalancers: "",
    masters: "To grow or shrink the cluster, add or remove hosts and run 'pulumi up'.",
    workers: "",
};

/**
 * Returns the text of a stack file with this cluster. All else in it stays, such as the secrets.
 * @param present text of the file
 * @throws Error if the file has a different cluster
 */
export function withCluster(name: string, present: string, config: ClusterConfig): string {
    const file = parseDocument(present);
    const has = file.toJS({ reviver: (_, value) => (isTree(value) && "secure" in value ? secretPlaceholder : value) })
        ?.config?.[clusterKey];
    if (has !== undefined) {
        const differing = Object.keys({ ...has, ...config }).filter(
            (key) => !isDeepStrictEqual(has[key], (config as Tree)[key]),
        );
        if (differing.length > 0) {
            throw new Error(
                `${name} has a cluster already, with other settings (${differing.join(", ")}). Edit that file, or name a new stack with --stack.`,
            );
        }
        return present;
    }
    const keys = new Set([...Object.keys(comments).filter((key) => key in config), ...Object.keys(config)]);
    const text = [...keys].map(
        (key) => (comments[key] ? `# ${comments[key]}\n` : "") + setting(key, (config as Tree)[key]),
    );
    const ofFile = file.get("config");
    const settings = isMap(ofFile) ? ofFile : new YAMLMap();
    settings.flow = false; // Pulumi writes "config: {}"
    settings.set(clusterKey, parseDocument(text.join("")).contents);
    file.set("config", settings);
    return file.toString({ lineWidth: 0 });
}

/** Each host gets one line. */
function setting(key: string, value: unknown): string {
    const inLine = (one: unknown): string => writeYaml(one, { collectionStyle: "flow", lineWidth: 0 });
    if (key in comments && Array.isArray(value) && value.length > 0) {
        return `${key}:\n${value.map((host) => `  - ${inLine(host)}`).join("")}`;
    }
    return key in comments && isTree(value)
        ? `${key}: ${inLine(value)}`
        : writeYaml({ [key]: value }, { lineWidth: 0 });
}
