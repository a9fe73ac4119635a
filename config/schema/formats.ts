import { isIP, isIPv4, isIPv6 } from "node:net";
import ipaddr from "ipaddr.js";
import { z } from "zod";
import { familyOf, hasBothFamilies, pairMistake } from "./families";
import { hostKeyMistake } from "./hostKey";
import { exampleVersion, isBuilt, minorOf, newestMinor, oldestMinor } from "./kubernetesVersions";

/** Formats of strings in a configuration. Each format describes what is wrong with a value that does not match it. */

interface Form {
    /** Pattern of valid values; editors check it, too. */
    pattern: RegExp;
    /** Further check that a pattern cannot express. */
    accepts?: (value: string) => boolean;
    /** Describes what is wrong with a value; completes the sentence "VALUE …". */
    words: (value: string) => string;
    example: string;
}

function form({ pattern, accepts = () => true, words, example }: Form) {
    const error = ({ input }: { input?: unknown }) => (input === "" ? "is empty" : words(String(input)));
    return z
        .string()
        .regex(pattern, { error, abort: true })
        .refine(accepts, { error })
        .meta({ examples: [example] });
}

const label = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";
const dnsName = new RegExp(`^${label}(\\.${label})*$`);

/**
 * Name of a Node. kubelet sets it as the label kubernetes.io/hostname, whose value has at most 63 characters.
 * Source: https://kubernetes.io/docs/concepts/architecture/nodes/#node-name-uniqueness
 */
export const nodeName = form({
    pattern: dnsName,
    accepts: (value) => value.length <= 63,
    words: (value) =>
        value.length > 63
            ? `has ${value.length} characters; a name has at most 63, because it is also the value of a label`
            : "is not a DNS name: labels of lower-case letters, digits and '-', separated by dots",
    example: "m1",
});

/** Name of a Helm release or a namespace. Source of the limit: helm/helm, pkg/chartutil/validate_name.go */
export const helmName = form({
    pattern: /^[a-z0-9]([-a-z0-9]{0,51}[a-z0-9])?$/,
    words: () => "is not a name of at most 53 lower-case letters, digits and '-'",
    example: "metrics-server",
});

/** IPv4 or IPv6 address, or DNS name. */
export const hostAddress = form({
    pattern: /^[-0-9A-Za-z.:]+$/,
    accepts: isHostAddress,
    words: (value) => {
        if (value.includes("://")) {
            return "is a URL; set only its host";
        }
        if (value.includes("@")) {
            return "contains a user; set only the host here, and the user in ssh.user";
        }
        if (/^[^:]+:\d+$/.test(value) || /^\[.*\](:\d+)?$/.test(value)) {
            return "has a port or brackets; set only the host here, and sshd's port in ssh.port";
        }
        return /^[\d.]+$/.test(value) ? "is not an IPv4 address" : "is neither an address nor a DNS name";
    },
    example: "192.0.2.11",
});

/** Public key of a host, of a type that the SSH client can check. */
export const hostKey = z.string().superRefine((value, context) => {
    const message = hostKeyMistake(value);
    if (message) {
        context.addIssue({ code: "custom", message });
    }
});

/** "host:port"; an IPv6 address is in brackets. */
export const hostAndPort = form({
    pattern: /^(\[[0-9a-fA-F:]+\]|[-0-9A-Za-z.]+):[0-9]{1,5}$/,
    accepts: (value) => {
        const { host, port } = splitHostAndPort(value);
        return isHostAddress(host) && port >= 1 && port <= 65535;
    },
    words: (value) => {
        if (value.includes("://")) {
            return "is a URL; set only host:port";
        }
        if (isIP(value) === 6) {
            return "is an IPv6 address without brackets and port; the form is [host]:port";
        }
        if (!/:[^:\]]*$/.test(value)) {
            return "has no port; the form is host:port";
        }
        if (!/:\d+$/.test(value)) {
            return "is not host:port; the port must be a number";
        }
        const port = Number(value.split(":").pop());
        return port < 1 || port > 65535
            ? `has the port ${port}; ports are 1 to 65535`
            : "is not host:port; the host is neither an address nor a DNS name";
    },
    example: "api.example.com:6443",
});

/** What stands before the first "/" in the name of an image. */
export const registryHost = form({
    pattern: /^(\[[0-9a-fA-F:]+\]|[-0-9A-Za-z.]+)(:[1-9][0-9]{0,4})?$/,
    accepts: (value) => hostAndPort.safeParse(/:\d+$/.test(value) ? value : `${value}:443`).success,
    words: () => "is not a registry as in the name of an image: HOST or HOST:PORT, without https:// and without a path",
    example: "registry.example.com:5000",
});

/** Kubernetes version that this program supports: 1.x.y or 1.x.y-rc.z. A v before it, as kubectl prints it, is dropped. */
export const kubernetesVersion = form({
    pattern: /^v?1\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-rc\.(0|[1-9][0-9]*))?$/,
    accepts: isBuilt,
    words: (written) => {
        const value = withoutV(written).replace(/-rc\.(0|[1-9]\d*)$/, "");
        if (/^1\.\d+$/.test(value)) {
            return "has no patch version; the form is 1.x.y";
        }
        if (/^1\.\d+\.\d+[-+]/.test(value)) {
            return "is not a release; the form is 1.x.y, or 1.x.y-rc.z for a release candidate";
        }
        if (!/^1\.\d+\.\d+$/.test(value)) {
            return "is not a Kubernetes version of the form 1.x.y";
        }
        return minorOf(value) < oldestMinor
            ? `is older than 1.${oldestMinor}, the oldest version whose kubeadm supports the configuration API v1beta4`
            : `is newer than 1.${newestMinor}, the newest version that this kubeadm-ha accepts; update kubeadm-ha`;
    },
    example: exampleVersion,
})
    .overwrite(withoutV)
    .meta({ examples: [exampleVersion] });

function withoutV(version: string): string {
    return version.replace(/^v/, "");
}

/** IPv4 network in CIDR notation, or a pair with an IPv6 one. Their addresses must be the network addresses. */
export const cidr = form({
    pattern: /^[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+\/[0-9]+(,[0-9a-fA-F:]+\/[0-9]+)?$/,
    accepts: (value) => !networksMistake(value),
    words: (value) => networksMistake(value) as string,
    example: "10.244.0.0/16",
});

/** IPv4 address, or a pair with an IPv6 one. */
export const nodeIp = form({
    pattern: /^[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+(,[0-9a-fA-F:]+)?$/,
    accepts: (value) => !addressesMistake(value),
    words: (value) => addressesMistake(value) as string,
    example: "192.0.2.11",
});

/** Domain name, in lower case. */
export const domain = form({
    pattern: dnsName,
    accepts: (value) => value.length <= 253,
    words: () => "is not a DNS domain: labels of lower-case letters, digits and '-', separated by dots",
    example: "cluster.local",
});

/** Key of a label or taint. Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/ */
export const labelKey = form({
    pattern: /^([-a-z0-9.]{1,253}\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$/,
    accepts: (value) => !value.includes("/") || dnsName.test(value.split("/")[0]),
    words: (value) => {
        const [prefix, , ...more] = value.includes("/") ? value.split("/") : [undefined];
        if (more.length > 0) {
            return "has more than one '/'; the form is [domain/]name";
        }
        if (value.endsWith("/")) {
            return "has no name after the '/'; the form is [domain/]name";
        }
        return prefix !== undefined && (!dnsName.test(prefix) || prefix.length > 253)
            ? `begins with ${JSON.stringify(prefix)}, which is not a DNS domain in lower case; the form is [domain/]name`
            : "is not of the form [domain/]name, where the name is up to 63 letters, digits, '-', '_' and '.' with a letter or digit at both ends";
    },
    example: "example.com/disk",
});

/** Value of a label or taint; it may be empty. */
export const labelValue = form({
    pattern: /^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$/,
    words: () => "is not up to 63 letters, digits, '-', '_' and '.' with a letter or digit at both ends",
    example: "ssd",
});

/** Path of a file, relative to the project. */
export const filePath = form({
    pattern: /^[^\n]+$/,
    words: () => "is more than one line; set the path of the file, not its content",
    example: "./known_hosts",
});

/** Name without spaces or special characters of the shell: user, suite, component, package. */
export const oneWord = form({
    pattern: /^[^\s'"`$;&|<>()\\]+$/,
    words: () => "is not one word: it contains spaces, quotes or special characters of the shell",
    example: "main",
});

/** Upstream version of a Debian package, without the revision after "-". */
export const packageVersion = form({
    pattern: /^\d[A-Za-z0-9.+~]*$/,
    words: () => "is not a package version without revision",
    example: "2.1.5",
});

/** Tag of an image that begins with a version. */
export const imageTag = form({
    pattern: /^\d+\.\d+\.\d+[\w.-]*$/,
    words: () => "is not a tag that begins with a version",
    example: "3.6.8-0",
});

/** SHA-256 in hex. */
export const sha256 = form({
    pattern: /^[0-9a-f]{64}$/,
    words: () => "is not a SHA-256 in hex: 64 digits, 0-9 and a-f",
    example: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
});

/** URL with one of these schemes. */
export function url(schemes: string[], example: string) {
    return form({
        pattern: new RegExp(`^(${schemes.join("|")})://\\S+$`),
        accepts: (value) => URL.canParse(value) && (!value.startsWith("file:") || value.startsWith("file:///")),
        words: (value) =>
            value.startsWith("file://") && schemes.includes("file")
                ? "is not the URL of an absolute path; it must begin with file:///"
                : `is not a URL that begins with ${schemes.map((scheme) => `${scheme}://`).join(" or ")}`,
        example,
    });
}

/** kubeadm's default bindPort. */
export const apiServerPort = 6443;

/** Port of all API servers of a cluster. */
export function bindPortOf({ kubeadm }: { kubeadm: { bindPort?: number } }): number {
    return kubeadm.bindPort ?? apiServerPort;
}

/** Joins host and port to "host:port", with an IPv6 address in brackets. */
export function hostAndPortOf(host: string, port: number): string {
    return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Splits a valid "host:port"; the host has no brackets. */
export function splitHostAndPort(value: string): { host: string; port: number } {
    const [, inBrackets, plain, port] = /^(?:\[(.*)\]|(.*)):(\d+)$/.exec(value) as RegExpExecArray;
    return { host: inBrackets ?? plain, port: Number(port) };
}

function isHostAddress(value: string): boolean {
    const name = value.toLowerCase();
    return isIP(value) !== 0 || (dnsName.test(name) && name.length <= 253 && !/(^|\.)\d+$/.test(name));
}

const networksMistake = (value: string) => pairMistake(value, "network") ?? mistakeInPair(value, networkMistake);

const addressesMistake = (value: string) =>
    pairMistake(value, "address") ??
    mistakeInPair(value, (one) => (isAddress(one) ? undefined : `is not an ${familyOf(one)} address`));

function mistakeInPair(value: string, mistakeOf: (one: string) => string | undefined): string | undefined {
    const wrong = value.split(",").find(mistakeOf);
    if (wrong === undefined) {
        return undefined;
    }
    return hasBothFamilies(value) ? `has ${JSON.stringify(wrong)}, which ${mistakeOf(wrong)}` : mistakeOf(wrong);
}

/** An IPv6 address must have neither a zone nor an IPv4 address in it: Go would refuse it, or take it for IPv4. */
function isAddress(value: string): boolean {
    return isIPv4(value) || (isIPv6(value) && !/[%.]/.test(value) && !ipaddr.IPv6.parse(value).isIPv4MappedAddress());
}

function networkMistake(value: string): string | undefined {
    if (isAddress(value)) {
        return "has no prefix length; the form is ADDRESS/LENGTH";
    }
    const [, address = "", length] = /^(.*)\/([1-9]\d*)$/.exec(value) ?? [];
    const [kind, bits] = isIPv4(address) ? [ipaddr.IPv4, 32] : [ipaddr.IPv6, 128];
    if (!isAddress(address) || Number(length) > bits) {
        return `is not an ${familyOf(value)} network in CIDR notation (ADDRESS/LENGTH)`;
    }
    const own = kind.networkAddressFromCIDR(value).toString();
    return own === ipaddr.parse(address).toString()
        ? undefined
        : `is an address inside ${own}/${length}; set that network`;
}
