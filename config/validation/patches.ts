import type { FileText } from "../files/decode";
import { errorAt, FileError } from "../files/fileError";
import { readYaml } from "../files/readYaml";
import type { CompleteClusterConfig } from "../schema/cluster";
import { type Patches, targetOf } from "../schema/kubeadmPatches";
import { minorOf } from "../schema/kubernetesVersions";
import type { Mistake } from "./configError";
import { textMistakes } from "./files";
import { placedNodes } from "./nodePaths";
import { sayPath } from "./settingPath";

/** Finds patches with a missing file or invalid content, and patches for components that their nodes do not run. */
export function patchMistakes(config: CompleteClusterConfig): Mistake[] {
    const ofMaster = config.etcd.topology === "stacked" ? () => [] : etcdMistakes;
    return [
        ...contentMistakes("cluster.kubeadm.patches", config.kubeadm.patches),
        ...ofMaster("cluster.kubeadm.patches", config.kubeadm.patches),
        ...(minorOf(config.kubernetesVersion) < 37 ? kubeProxyMistakes(config.kubeadm.patches) : []),
        ...placedNodes(config).flatMap(({ path, role, node: { kubeadm } }) => [
            ...contentMistakes(`${path}.kubeadm.patches`, kubeadm.patches),
            ...(role === "worker" ? workerMistakes : ofMaster)(`${path}.kubeadm.patches`, kubeadm.patches),
        ]),
    ];
}

function etcdMistakes(root: string, patches: Patches): Mistake[] {
    return Object.keys(patches)
        .filter((name) => targetOf(name) === "etcd")
        .map((name) => ({
            path: sayPath(root, [name]),
            words: "has no effect, because etcd does not run on the masters; remove it",
            comparedWith: ["cluster.etcd"],
        }));
}

function contentMistakes(root: string, patches: Patches): Mistake[] {
    return Object.entries(patches).flatMap(([name, patch]) =>
        textMistakes(patch, sayPath(root, [name]), "./kube-apiserver.yaml", (file) => checkPatch(name, file)),
    );
}

/** @throws FileError */
function checkPatch(name: string, file: FileText): void {
    const patches = readYaml(file, { of: "kubernetes" });
    if (patches.length === 0) {
        throw new FileError(`${file.source} is empty; it must contain a patch`);
    }
    const isList = name.includes("+json");
    const wrong = patches.find(({ value }) => typeof value !== "object" || Array.isArray(value) !== isList);
    if (wrong) {
        const cause = isList
            ? "is not a list of operations (op, path, value), as a +json patch must be"
            : "is not a mapping (key: value), as a strategic or merge patch must be";
        throw errorAt(file.source, wrong.lineOf(), cause);
    }
}

/** kubeadm ignores a patch for a target that it does not know. */
function kubeProxyMistakes(patches: Patches): Mistake[] {
    return Object.keys(patches)
        .filter((name) => targetOf(name) === "kubeproxydaemonset")
        .map((name) => ({
            path: sayPath("cluster.kubeadm.patches", [name]),
            words: "needs Kubernetes 1.37 or newer",
            comparedWith: ["cluster.kubernetesVersion"],
        }));
}

function workerMistakes(root: string, patches: Patches): Mistake[] {
    return Object.keys(patches)
        .filter((name) => targetOf(name) !== "kubeletconfiguration")
        .map((name) => ({
            path: sayPath(root, [name]),
            words: `is for ${targetOf(name)}, which a worker does not have`,
        }));
}
