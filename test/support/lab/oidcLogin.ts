/**
 * Logs in at oidc-provider's own pages, with the authorization code flow and PKCE. As a program, it stands in for
 * `kubectl oidc-login get-token`, and logs in as $ACCOUNT.
 * Source of the options and the redirect URL: https://github.com/int128/kubelogin/blob/master/docs/usage.md
 */
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";

export const redirectUrl = "http://localhost:8000";

export interface Login {
    issuer: string;
    client: string;
    account: string;
    scopes: string[];
    /** PEM. */
    ca: string;
    /** Where the issuer listens. Default: the host of its URL. */
    address?: string;
}

/** Returns an ID token. */
export async function logIn({ issuer, client, account, scopes, ca, address }: Login): Promise<string> {
    const cookies = new Map<string, string>();
    const send = async (path: string, form?: Record<string, string>) => {
        const url = new URL(path, issuer);
        const headers = {
            host: url.host,
            cookie: [...cookies.values()].join("; "),
            "content-type": "application/x-www-form-urlencoded",
        };
        const sent = request(url, { method: form ? "POST" : "GET", hostname: address ?? url.hostname, ca, headers });
        sent.end(form && String(new URLSearchParams(form)));
        const [response] = (await once(sent, "response")) as [IncomingMessage];
        for (const [pair] of (response.headers["set-cookie"] ?? []).map((cookie) => cookie.split(";"))) {
            cookies.set(pair.split("=")[0], pair);
        }
        const body = await text(response);
        if ((response.statusCode as number) >= 400) {
            throw new Error(`${url.pathname} answers ${response.statusCode}: ${body}`);
        }
        return { next: response.headers.location as string, body };
    };
    const verifier = randomBytes(32).toString("base64url");
    const ofClient = { client_id: client, redirect_uri: redirectUrl };
    const query = new URLSearchParams({
        ...ofClient,
        response_type: "code",
        scope: ["openid", ...scopes].join(" "),
        code_challenge: createHash("sha256").update(verifier).digest("base64url"),
        code_challenge_method: "S256",
    });
    let { next } = await send(`/auth?${query}`);
    for (const prompt of ["login", "consent"]) {
        const submitted = await send(next, { prompt, login: account, password: "any" });
        ({ next } = await send(submitted.next));
    }
    const code = new URL(next).searchParams.get("code") as string;
    const { body } = await send("/token", {
        ...ofClient,
        grant_type: "authorization_code",
        code,
        code_verifier: verifier,
    });
    return JSON.parse(body).id_token;
}

async function printCredential(): Promise<void> {
    const { values } = parseArgs({
        allowPositionals: true,
        options: {
            "oidc-issuer-url": { type: "string" },
            "oidc-client-id": { type: "string" },
            "oidc-extra-scope": { type: "string", multiple: true },
            "certificate-authority-data": { type: "string" },
        },
    });
    const token = await logIn({
        issuer: values["oidc-issuer-url"] as string,
        client: values["oidc-client-id"] as string,
        account: process.env.ACCOUNT as string,
        scopes: values["oidc-extra-scope"] ?? [],
        ca: Buffer.from(values["certificate-authority-data"] ?? "", "base64").toString(),
    });
    const { apiVersion } = JSON.parse(process.env.KUBERNETES_EXEC_INFO as string);
    console.log(JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token } }));
}

if (require.main === module) {
    printCredential();
}
