import { existsSync, readFileSync } from "node:fs";
import { commandOnPath } from "./commandOnPath";
import { installDebianPackages } from "./debianPackages";

/** A program or header files from Debian, and how to check whether they are installed. */
interface Tool {
    /** Name of the Debian package. */
    package: string;
    /** A command on PATH, or an absolute path (for headers), that exists if the tool is installed. */
    shownBy: string;
    /** A text that the file has if it is new enough, and what to do if the distribution has only an older one. */
    recent?: { text: string; advice: string };
}

/**
 * All tools from Debian. Their versions do not matter: a tool that needs an exact version is a piece.
 * For that reason "go" is not in the list (see go.ts), but the Go that bootstraps it is.
 */
const tools = {
    age: { package: "age", shownBy: "age" },
    "apt-ftparchive": { package: "apt-utils", shownBy: "apt-ftparchive" },
    "bootstrap-go": { package: "golang-go", shownBy: "go" },
    bpftool: { package: "bpftool", shownBy: "bpftool" },
    "ca-certificates": { package: "ca-certificates", shownBy: "/etc/ssl/certs/ca-certificates.crt" },
    chattr: { package: "e2fsprogs", shownBy: "chattr" },
    chromium: { package: "chromium-headless-shell", shownBy: "chromium-headless-shell" },
    curl: { package: "curl", shownBy: "curl" },
    "debian-archive-keyring": {
        package: "debian-archive-keyring",
        shownBy: "/usr/share/keyrings/debian-archive-keyring.gpg",
        recent: {
            text: "(12/bookworm)",
            advice: "This system's debian-archive-keyring lacks the keys of Debian 12, as on Ubuntu 22.04. Install Debian 12's package of that name with 'dpkg -i', or use Ubuntu 24.04 or newer.",
        },
    },
    "dpkg-deb": { package: "dpkg", shownBy: "dpkg-deb" },
    filefrag: { package: "e2fsprogs", shownBy: "filefrag" },
    gcc: { package: "gcc", shownBy: "gcc" },
    git: { package: "git", shownBy: "git" },
    gpg: { package: "gnupg", shownBy: "gpg" },
    ip: { package: "iproute2", shownBy: "ip" },
    jq: { package: "jq", shownBy: "jq" },
    "libc6-dev": { package: "libc6-dev", shownBy: "/usr/include/stdlib.h" },
    "libseccomp-dev": { package: "libseccomp-dev", shownBy: "/usr/include/seccomp.h" },
    mmdebstrap: { package: "mmdebstrap", shownBy: "mmdebstrap" },
    nginx: { package: "nginx", shownBy: "/usr/sbin/nginx" },
    "nginx-stream": { package: "libnginx-mod-stream", shownBy: "/usr/lib/nginx/modules/ngx_stream_module.so" },
    nsenter: { package: "util-linux", shownBy: "nsenter" },
    "pkg-config": { package: "pkgconf", shownBy: "pkg-config" },
    "qemu-system-x86_64": { package: "qemu-system-x86", shownBy: "qemu-system-x86_64" },
    shellcheck: { package: "shellcheck", shownBy: "shellcheck" },
    ssh: { package: "openssh-client", shownBy: "ssh" },
    "ssh-agent": { package: "openssh-client", shownBy: "ssh-agent" },
    "ssh-keygen": { package: "openssh-client", shownBy: "ssh-keygen" },
    sshd: { package: "openssh-server", shownBy: "sshd" },
    tar: { package: "tar", shownBy: "tar" },
} satisfies Record<string, Tool>;

/** Tools that a piece may need to be made, or a test to run. go.ts provides "go". */
export type BuildTool = keyof typeof tools | "go";

/** Returns the tools among `wanted` that this machine lacks. */
export function missingTools(wanted: BuildTool[]): Exclude<BuildTool, "go">[] {
    const unique = [...new Set(wanted)].filter((tool) => tool !== "go");
    return unique.filter((tool) => !isThere(tools[tool]));
}

/**
 * Installs all missing tools at once, if possible (root and apt-get).
 * Otherwise throws one error that lists everything missing and what to do.
 */
export function ensureTools(wanted: BuildTool[], say: (words: string) => void = console.error): void {
    const missing = missingTools(wanted);
    if (missing.length === 0) {
        return;
    }
    const packages = [...new Set(missing.map((tool) => tools[tool].package))].sort();
    if (process.getuid?.() !== 0 || !commandOnPath("apt-get")) {
        throw new Error(
            `This machine lacks ${missing.join(", ")}. Only root on Debian or Ubuntu can install them from here.\n` +
                `Install them yourself (Debian packages: ${packages.join(" ")}), or run this once as root. ` +
                "Then run this again.",
        );
    }
    installDebianPackages(packages, say);
    const still = missingTools(wanted);
    if (still.length > 0) {
        const advice = still.flatMap((tool) => (tools[tool] as Tool).recent?.advice ?? []);
        throw new Error(
            `apt-get installed ${packages.join(" ")}, but ${still.join(", ")} is still missing. ` +
                (advice.join(" ") || "See its output above for the reason."),
        );
    }
}

function isThere({ shownBy, recent }: Tool): boolean {
    if (!shownBy.startsWith("/")) {
        return commandOnPath(shownBy) !== undefined;
    }
    return existsSync(shownBy) && (!recent || readFileSync(shownBy).includes(recent.text));
}
