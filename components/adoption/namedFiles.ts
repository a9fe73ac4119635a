import { posix } from "node:path";
import type { Argument, Extras, Volume } from "./staticPod";

/** Texts by their paths on a host. */
export type Files = Map<string, string>;

/** A path in an argument, or in a file that an argument names. There may be no file. */
export interface NamedPath {
    hostPath: string;
    volume: Volume;
    /** With the paths in it replaced; undefined if there is no file that the component reads. */
    text?: string;
}

/** Where masters have `kubeadm.files`. */
export const filesFolder = "/etc/kubernetes/files";

/** Files that each master gets from kubeadm, or from its distribution. */
const ofEachMaster = [
    /^\/etc\/kubernetes\/pki\/(ca|sa|apiserver(-etcd-client|-kubelet-client)?|front-proxy-(ca|client))\.(crt|key|pub)$/,
    /^\/etc\/kubernetes\/pki\/etcd\/(ca|server|peer|healthcheck-client)\.(crt|key)$/,
    /^\/etc\/kubernetes\/(controller-manager|scheduler|admin)\.conf$/,
    /\/certs\/ca-(certificates|bundle)\.crt$/,
];

const namesLog = /log-(path|file|outputs)$/;
const pathInArgument = /(?<=^|[,=])\/[^,:]+/g;
/** A value in YAML, JSON or INI. It is relative to the file, as in a kubeconfig or an AdmissionConfiguration. */
const pathInFile = /(?<=[:=][ \t]*["']?(?:unix:\/\/)?)(?!\/\/)[\w@+-]{0,255}[./][\w@+./-]{1,255}(?=["',}\s]|$)/g;

/**
 * Returns the value of an argument with its paths replaced. Follows files that name further files.
 * @param replace returns undefined for a path that stays
 */
export function replacePaths(
    { name, value }: Argument,
    { extraVolumes }: Pick<Extras, "extraVolumes">,
    files: Files,
    replace: (named: NamedPath) => string | undefined,
): string {
    const innermostFirst = [...extraVolumes].sort((one, other) => other.mountPath.length - one.mountPath.length);
    const follow = (written: string, from: string[]): string => {
        const path = posix.resolve(posix.dirname(from[0] ?? "/"), written);
        const volume = innermostFirst.find(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
        const hostPath = `${volume?.hostPath}${path.slice(volume?.mountPath.length)}`;
        if (!volume || from.includes(path)) {
            return written;
        }
        // A relative path would be wrong after the file with it has moved.
        if (ofEachMaster.some((pattern) => pattern.test(hostPath))) {
            return path;
        }
        const text = namesLog.test(name) ? undefined : files.get(hostPath);
        const followed = text?.replace(pathInFile, (inner) => follow(inner, [path, ...from]));
        return replace({ hostPath, volume, text: followed }) ?? (text === undefined ? written : path);
    };
    return value.replace(pathInArgument, (written) => follow(written, []));
}

export function pathsOf(pod: Extras, files: Files): NamedPath[] {
    const paths: NamedPath[] = [];
    for (const argument of pod.extraArgs) {
        replacePaths(argument, pod, files, (named) => void paths.push(named));
    }
    return paths;
}

/** The value of an argument with the texts of its files. It stays the same if they move. */
export function meaningOf(argument: Argument, pod: Extras, files: Files): string {
    return replacePaths(argument, pod, files, ({ text }) => text?.trimEnd());
}

/** Whether a volume is there for files that arguments name, and not for a log, a socket or something unknown. */
export function hasOnlyNamedFiles(volume: Volume, pod: Extras, files: Files): boolean {
    const isUsedOtherwise = pod.extraArgs.some((one) => meaningOf(one, pod, files).includes(volume.mountPath));
    const isInVariable = pod.extraEnvs.some(({ value }) => value?.includes(volume.mountPath));
    return !isUsedOtherwise && !isInVariable && pathsOf(pod, files).some((named) => named.volume === volume);
}

/** Adds the files that these pods name to `known`. @param read returns those that exist */
export async function readNamedFiles(
    pods: Extras[],
    known: Files,
    read: (paths: string[]) => Promise<Files>,
): Promise<Files> {
    const readers = pods.map((pod) => ({
        ...pod,
        extraArgs: pod.extraArgs.filter(({ name }) => !namesLog.test(name)),
    }));
    const asked = new Set(known.keys());
    for (let files = known; ;) {
        const named = readers.flatMap((pod) => pathsOf(pod, files).map(({ hostPath }) => hostPath));
        const unknown = named.filter((path) => !asked.has(path) && asked.add(path));
        if (unknown.length === 0) {
            return files;
        }
        files = new Map([...files, ...(await read(unknown))]);
    }
}
