import { parse } from "yaml";

/** What a host says about its settings (hosts/cis/cis.sh). */
export interface HostFacts {
    files: { path: string; mode: number; owner: string }[];
    /** Arguments by component: { "kube-apiserver": { profiling: "false" } }. A host has only its own components. */
    components: Record<string, Record<string, string>>;
    /** KubeletConfiguration. */
    kubelet: Record<string, unknown>;
    /** By key: encryption, kube-proxy-metrics, same-ca. */
    facts: Record<string, string>;
}

export function parseFacts(stdout: string): HostFacts {
    const host: HostFacts = { files: [], components: {}, kubelet: {}, facts: {} };
    for (const line of stdout.split("\n")) {
        const [kind, one, two = "", three = ""] = line.split("\t");
        if (kind === "file") {
            host.files.push({ path: one, mode: Number.parseInt(two, 8), owner: three });
        } else if (kind === "argument") {
            host.components[one] = { ...host.components[one], [two]: three };
        } else if (kind === "kubelet") {
            host.kubelet = parse(Buffer.from(one, "base64").toString()) ?? {};
        } else if (kind === "fact") {
            host.facts[one] = two;
        }
    }
    return host;
}
