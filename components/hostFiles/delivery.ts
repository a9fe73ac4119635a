/** A file to write on a host. */
export interface DeliveredFile {
    /** Absolute path on the host. */
    path: string;
    /** Octal, as for chmod: "0600". */
    mode: string;
    content: string;
}

/** A file with these lines, in the host's memory while a step runs. */
export function listFile(name: string, lines: string[]): DeliveredFile {
    return { path: `/run/kubeadm-ha/${name}`, mode: "0644", content: lines.map((line) => `${line}\n`).join("") };
}

/**
 * Encodes files as text for a step's stdin; `receive_files` in hosts/lib/core/receive.sh decodes them.
 * The last line shows that all files have arrived. Otherwise a host could get a part of its PKI and make the rest
 * itself.
 */
export function deliver(files: DeliveredFile[]): string {
    return `${files.map(deliverOne).join("")}#last\n`;
}

function deliverOne({ path, mode, content }: DeliveredFile): string {
    const text = content.endsWith("\n") ? content : `${content}\n`;
    if (/^#end$/m.test(text)) {
        throw new Error(`The content of ${path} has a line "#end", which marks the end of a file on a step's stdin`);
    }
    return `#file ${mode} ${path}\n${text}#end\n`;
}

/** The files in a step's stdin. */
export function filesIn(stdin: string): DeliveredFile[] {
    const files = stdin.matchAll(/^#file (\d+) (\S+)\n(.*?)^#end$/gms);
    return [...files].map(([, mode, path, content]) => ({ path, mode, content }));
}

/** Decodes files that a host has sent (hosts/lib/core/receive.sh, `send_files`): contents by path. */
export function undeliver(text: string): Record<string, string> {
    if (!text.endsWith("#last\n")) {
        throw new Error("the data from the host is incomplete");
    }
    return Object.fromEntries(filesIn(text).map(({ path, content }) => [path, content]));
}

/** Stdin of a step: a line that names the cluster (hosts/lib/core/cluster-id.sh), then the files. */
export function stepInput(clusterId: string | undefined, files: DeliveredFile[]): string {
    return `${clusterId === undefined ? "" : `#cluster ${clusterId}\n`}${deliver(files)}`;
}
