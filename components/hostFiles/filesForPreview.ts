import { filesIn } from "./delivery";
import { shortDigest } from "./shortDigest";

/**
 * What previews show of the files in stdin, by path: the text if all users of the host can read it, otherwise a digest. If
 * there are secrets in stdin, there are only digests, and none of files that only root can read.
 */
export function filesForPreview(
    stdin: string,
    { brief, isSecret }: { brief: boolean; isSecret: boolean },
): Record<string, string> {
    const files = filesIn(stdin).filter(({ mode }) => !isSecret || mode === "0644");
    const isShort = (mode: string): boolean => brief || isSecret || mode !== "0644";
    return Object.fromEntries(
        files.map(({ path, mode, content }) => [path, isShort(mode) ? shortDigest(content) : content]),
    );
}
