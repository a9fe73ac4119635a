import { randomBytes, X509Certificate } from "node:crypto";
import { posix } from "node:path";
import type { Tree } from "../../config/files/tree";
import { writeYaml } from "../../config/files/writeYaml";
import { splitHostAndPort } from "../../config/schema/formats";
import { valueAt } from "../../config/validation/settingPath";
import { type DeliveredFile, deliver } from "../hostFiles/delivery";
import { criSocket, kubeadmApi } from "../hostFiles/kubeadmConfiguration";
import { unseal } from "../pki/seal";
import { HostRunner } from "../ssh/hostRunner";
import { libraryScripts, lookWith } from "../ssh/hostScripts";
import { runOnHosts } from "../ssh/runOnHosts";
import type { SshAccess } from "../ssh/sshAccess";
import { stepTimeouts } from "../ssh/timeouts";
import { type Files, readNamedFiles } from "./namedFiles";
import { addressOf, type ControlPlanePods, componentNames, parseEdited, parseStaticPod } from "./staticPod";

/** kubeadm's configuration of a cluster. `kubeProxy` is empty if it has none. */
export interface Configuration {
    cluster: Tree;
    kubelet: Tree;
    kubeProxy: Tree;
}

/** What kubeadm makes of a configuration, with its defaults. */
export interface Rendered extends Configuration {
    pods: ControlPlanePods;
    images: string[];
}

export interface RunningMaster {
    name: string;
    /** Of its kubeadm: "v1.37.2". */
    version: string;
    pods: ControlPlanePods;
    /** Paths of further files in the folder of static pods. */
    otherPods: string[];
    /** Those that its pods name. */
    files: Files;
    /** In the certificate of its API server, except for those of endpoints that this program has replaced. */
    certificateNames: string[];
    /** Whether it has had a run with `adoption: managed`. */
    isManaged: boolean;
    /** In the cluster's ConfigMaps. */
    stored: Configuration;
    /** Of CoreDNS and kube-proxy. */
    images: string[];
    /** All of the cluster. */
    nodes: string[];
    /** As this master resolves the endpoint. */
    endpointAddresses: string[];
}

/** Runs hosts/discover/settings.sh on a node, and returns its stdout. */
export type RunScript = (node: string, stdin: string) => Promise<string>;

const manifests = "/etc/kubernetes/manifests";

/** Reads the settings of nodes. It changes nothing on them. */
export class NodeReader {
    constructor(private readonly run: RunScript) {}

    static overSsh(access: Pick<SshAccess, "login">): NodeReader {
        const script = "discover/settings.sh";
        return new NodeReader(async (node, stdin) => {
            const command = { ...access.login(node), ...lookWith(script, [...libraryScripts(), script], stdin) };
            const runner = new HostRunner({ ...stepTimeouts, command: 300 });
            const [outcome] = await runOnHosts([command], { runner, say: () => {} });
            if ("failed" in outcome) {
                throw new Error(`${node}: ${outcome.failed}`);
            }
            return outcome.stdout;
        });
    }

    /** Returns those that exist. */
    files(node: string, paths: string[]): Promise<Files> {
        return this.ask(node, { paths: paths.join("\n") });
    }

    /** Returns undefined if the host is no master, or is in the middle of its upgrade. */
    async master(name: string, endpoint: string): Promise<RunningMaster | undefined> {
        const answer = await this.ask(name, { endpoint: splitHostAndPort(endpoint).host });
        if (answer.size === 0) {
            return undefined;
        }
        const words = (key: string): string[] => answer.get(key)?.match(/\S+/g) ?? [];
        const pods = podsIn(answer, manifests, name);
        const { subjectAltName = "" } = new X509Certificate(answer.get("/etc/kubernetes/pki/apiserver.crt") ?? "");
        return {
            name,
            version: words("version")[0],
            pods,
            otherPods: [...answer.keys()].filter(
                (path) => path.startsWith(manifests) && !(posix.basename(path, ".yaml") in pods),
            ),
            files: await readNamedFiles(Object.values(pods), new Map(), (paths) => this.files(name, paths)),
            certificateNames: [...subjectAltName.matchAll(/(?:DNS|IP Address):([^,]+)/g)]
                .map(([, one]) => one)
                .filter((one) => !words("former-endpoints").includes(one)),
            isManaged: words("/etc/kubeadm-ha/host.conf").includes("ADOPTED='managed'"),
            stored: {
                cluster: parseEdited(answer.get("cluster")),
                kubelet: parseEdited(answer.get("kubelet")),
                kubeProxy: parseEdited(answer.get("kube-proxy")),
            },
            images: words("images"),
            nodes: words("nodes"),
            endpointAddresses: words("endpoint"),
        };
    }

    /** Asks the master's present kubeadm, so that the defaults of another version do not count as differences. */
    async render(
        { name, pods, version }: RunningMaster,
        { cluster, kubelet, kubeProxy }: Configuration,
        patches: DeliveredFile[] = [],
    ): Promise<Rendered> {
        const port = pods["kube-apiserver"].extraArgs.find((one) => one.name === "secure-port")?.value;
        const init = {
            apiVersion: kubeadmApi,
            kind: "InitConfiguration",
            nodeRegistration: { name, criSocket },
            localAPIEndpoint: { advertiseAddress: addressOf(pods), bindPort: port && Number(port) },
            patches: { directory: "patches" },
        };
        const documents: Tree[] = [init, { ...cluster, kubernetesVersion: version }, kubelet, kubeProxy];
        const answer = await this.ask(name, {
            "kubeadm.yaml": documents
                .flatMap((one) => (one.kind ? writeYaml(one, { lineWidth: 0 }) : []))
                .join("---\n"),
            ...Object.fromEntries(patches.map(({ path, content }) => [`patches/${posix.basename(path)}`, content])),
        });
        return {
            pods: podsIn(answer, "rendered", name),
            images: answer.get("images")?.split("\n") ?? [],
            cluster: parseEdited(answer.get("cluster")),
            kubelet: parseEdited(answer.get("rendered/config.yaml")),
            kubeProxy: parseEdited(valueAt(parseEdited(answer.get("kube-proxy")), ["data", "config.conf"]) as string),
        };
    }

    /** What kubeadm writes for this master if it gets only the cluster's name and networks. */
    defaults(master: RunningMaster): Promise<Rendered> {
        const { apiVersion, kind, networking, clusterName } = master.stored.cluster;
        return this.render(master, {
            cluster: { apiVersion, kind, networking, clusterName },
            kubelet: {},
            kubeProxy: {},
        });
    }

    private async ask(node: string, request: Record<string, string>): Promise<Files> {
        const password = randomBytes(32).toString("hex");
        const files = Object.entries(request).map(([path, content]) => ({ path, mode: "0600", content }));
        const sealed = /settings=(\S+)$/m.exec(await this.run(node, `${password}\n${deliver(files)}`))?.[1];
        const lines = (sealed ? unseal(sealed, password) : "").matchAll(/^(.+)\t(.*)$/gm);
        return new Map([...lines].map(([, name, text]) => [name, Buffer.from(text, "base64").toString()]));
    }
}

function podsIn(answer: Files, folder: string, node: string): ControlPlanePods {
    const pods = componentNames.map((component) => {
        const path = `${folder}/${component}.yaml`;
        try {
            return [component, parseStaticPod(component, answer.get(path) ?? "")];
        } catch {
            throw new Error(`${node}: ${path} is missing, or is not the manifest of a pod`);
        }
    });
    return Object.fromEntries(pods);
}
