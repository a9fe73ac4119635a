import { z } from "zod";
import { filePath, oneWord } from "./formats";

/** A subset of what Go's url.Parse accepts, without the user, query and fragment that the API server refuses. */
const issuerPattern = /^https:\/\/([-\w.]+|\[[0-9a-fA-F:]+\])(:\d+)?(\/([-\w.~!$&'()*+,;=:@/]|%[0-9a-fA-F]{2})*)?$/;
const discoveryPath = "/.well-known/openid-configuration";

const issuerUrl = z
    .string()
    .regex(issuerPattern, { error: ({ input }) => urlMistake(String(input)), abort: true })
    .refine((value) => URL.canParse(value), { error: "has an invalid host or port" })
    .refine((value) => !value.includes(discoveryPath), {
        error: `is the URL of the discovery document; set only the part before ${discoveryPath}`,
    })
    .meta({ examples: ["https://login.example.com"] });

function urlMistake(value: string): string {
    if (!value.startsWith("https://")) {
        return "does not begin with https://, which the API server requires";
    }
    return /[?#]|^https:\/\/[^/]*@/.test(value)
        ? "has a user, a query or a fragment, which the API server refuses"
        : "is not a URL of the form https://HOST[:PORT][/PATH]";
}

/** Beginnings of the users and groups to which Kubernetes, kubeadm and this program give rights. */
const reservedPrefixes = ["system:", "kubeadm:", "kubeadm-ha:"];

/** Its only colon is at the end, so no prefix is the beginning of another one. */
const prefix = z
    .string()
    .regex(/^[-\w.]+:$/, {
        error: "is not a word with ':' at its end; without a prefix, a token could claim a group such as system:masters",
    })
    .refine((value) => !reservedPrefixes.includes(value), {
        error: "is reserved: a token could claim users and groups that have rights in the cluster",
    })
    .meta({ examples: ['"corp:"'] });

const name = z.string().min(1);

/** An issuer of OpenID Connect tokens. */
export const oidcIssuer = z
    .strictObject({
        issuer: issuerUrl.describe("URL of the issuer, exactly as in the claim `iss` of its tokens."),
        audiences: z
            .array(name)
            .min(1)
            .meta({ examples: [["kubernetes"]] })
            .describe("Client ids. A token must be for one of them. The output `oidcKubeconfig` uses the first."),
        caFile: filePath
            .meta({ examples: ["./login-ca.crt"] })
            .optional()
            .describe("File with the CAs of the issuer's certificate, relative to the project. Default: public CAs."),
        usernameClaim: name.default("sub").describe("Claim with the user's name, such as `email`."),
        groupsClaim: name.default("groups").describe("Claim with the user's groups."),
        prefix: prefix
            .default("oidc:")
            .describe("What the API servers put before the names of users and groups. Each issuer needs its own."),
        requiredClaims: z
            .record(name, z.string())
            .meta({ examples: [{ hd: "example.com" }] })
            .default({})
            .describe(
                "Claims that a token must have, with their values. Only for claims that are strings in the token.",
            ),
        adminGroups: z
            .array(name)
            .meta({ examples: [["platform"]] })
            .default([])
            .describe("Groups that get the role cluster-admin. Write them as in the tokens, without `prefix`."),
        scopes: z
            .array(oneWord)
            .meta({ examples: [["email", "groups"]] })
            .default([])
            .describe("Scopes that the output `oidcKubeconfig` requests in addition to `openid`."),
    })
    .meta({ examples: [{ issuer: "https://login.example.com", audiences: ["kubernetes"] }] });

export type OidcIssuerConfig = z.output<typeof oidcIssuer>;
