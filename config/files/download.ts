import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { decode, type FileText } from "./decode";
import { FileError } from "./fileError";
import { maxBytes, tooLarge } from "./limits";

const seconds = 120;

/** Source: curl(1), "Exit codes". */
const curlStatus = { forbiddenProtocol: 1, tooLarge: 63 };

/**
 * Downloads text from an https:// URL with curl, which knows the machine's proxies and CAs. It runs synchronously, so that
 * a constructor can fail before it registers a resource.
 * @throws FileError
 */
export function download(url: string): FileText {
    const source = sayUrl(url);
    if (!URL.canParse(url)) {
        throw new FileError(`${source} is not a valid URL`);
    }
    const { href } = new URL(url);
    const options = `--silent --show-error --fail --location --proto =https --globoff --compressed --connect-timeout 20`;
    const limits = `--max-time ${seconds} --max-filesize ${maxBytes}`;
    // On stdin, because a URL may have a password. An empty --write-out overrides one in ~/.curlrc.
    const curl = spawnSync("curl", [...`${options} ${limits}`.split(" "), "--write-out", "", "--config", "-"], {
        input: `url = ${JSON.stringify(href)}\n`,
        maxBuffer: maxBytes,
        timeout: (seconds + 5) * 1000,
    });
    const code = (curl.error as NodeJS.ErrnoException | undefined)?.code;
    if (code === "ENOENT") {
        throw new FileError(`${source} cannot be downloaded: curl is not installed; install it, or set a file instead`);
    }
    if (code === "ENOBUFS" || curl.status === curlStatus.tooLarge) {
        throw tooLarge(source);
    }
    if (curl.status !== 0) {
        const cause =
            curl.status === curlStatus.forbiddenProtocol ? "it redirects to a URL without https" : sayFailure(curl);
        throw new FileError(`${source} cannot be downloaded: ${cause}; try it with curl, or set a file instead`);
    }
    return decode(curl.stdout, source);
}

/** Returns a URL for messages: in quotes, without a login or a query, which may be secret. */
export function sayUrl(url: string): string {
    // A password may have a slash that is not encoded. But an @ after a host or a port belongs to the path.
    return JSON.stringify(url.replace(/\/\/([^/:[]*:(?!\d+\/).*|[^/]*)@/, "//***@").replace(/\?.*/, "?***"));
}

function sayFailure({ error, stderr }: SpawnSyncReturns<Buffer>): string {
    const lines = String(stderr ?? "")
        .trim()
        .split("\n");
    return lines.find((line) => line.startsWith("curl: (")) ?? (lines.at(-1) || error?.message || "no answer");
}
