import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { decode, type FileText } from "./decode";
import { FileError } from "./fileError";
import { maxBytes, tooLarge } from "./limits";

const seconds = 120;

/** Exit statuses of curl after which no other client would succeed. Source: curl(1), "Exit codes". */
const curlStatus = { forbiddenProtocol: 1, httpError: 22, tooLarge: 63 };

/** The same download with Node.js, as a program. It reads the URL from stdin. */
const withNode = `
    (async () => {
        const response = await fetch(require("node:fs").readFileSync(0, "utf8"));
        if (!response.url.startsWith("https:")) throw new Error("it redirects to a URL without https");
        if (!response.ok) throw new Error("the server answered " + response.status);
        for await (const chunk of response.body) process.stdout.write(chunk);
    })().catch((error) => {
        console.error((error.cause ?? error).message.replace(/https:\\S+/g, "URL"));
        process.exit(1);
    });`;

/**
 * Downloads text from an https:// URL. curl comes first, because it knows the machine's proxies and CAs. Node.js takes
 * over if curl is missing or gets no answer: it has CAs of its own (NODE_EXTRA_CA_CERTS). Both run synchronously, so that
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
    const curl = run(
        "curl",
        [...`${options} ${limits}`.split(" "), "--write-out", "", "--config", "-"],
        `url = ${JSON.stringify(href)}\n`,
    );
    const isFinal = curl.status === 0 || isCutOff(curl) || Object.values(curlStatus).includes(curl.status ?? 0);
    const last = isFinal ? curl : run(process.execPath, ["--eval", withNode], href);
    if (isCutOff(last) || last.status === curlStatus.tooLarge) {
        throw tooLarge(source);
    }
    if (last.status !== 0) {
        const cause =
            curl.status === curlStatus.forbiddenProtocol
                ? "it redirects to a URL without https"
                : sayFailure(curl.status === null ? last : curl);
        throw new FileError(`${source} cannot be downloaded: ${cause}; try it with curl, or set a file instead`);
    }
    return decode(last.stdout, source);
}

/** Returns a URL for messages: in quotes, without a login or a query, which may be secret. */
export function sayUrl(url: string): string {
    // A password may have a slash that is not encoded. But an @ after a host or a port belongs to the path.
    return JSON.stringify(url.replace(/\/\/([^/:[]*:(?!\d+\/).*|[^/]*)@/, "//***@").replace(/\?.*/, "?***"));
}

function run(program: string, args: string[], input: string): SpawnSyncReturns<Buffer> {
    return spawnSync(program, args, { input, maxBuffer: maxBytes, timeout: (seconds + 5) * 1000 });
}

function isCutOff({ error }: SpawnSyncReturns<Buffer>): boolean {
    return (error as NodeJS.ErrnoException | undefined)?.code === "ENOBUFS";
}

function sayFailure({ error, stderr }: SpawnSyncReturns<Buffer>): string {
    const lines = String(stderr ?? "")
        .trim()
        .split("\n");
    return lines.find((line) => line.startsWith("curl: (")) ?? (lines.at(-1) || error?.message || "no answer");
}
