/**
 * An issuer of OpenID Connect (the package oidc-provider), and a proxy that leads only to it. It is a separate process,
 * because tests block while Pulumi runs. Arguments: FOLDER URL ADDRESS PROXY-PORT
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { accounts, clients } from "./oidcIssuer";
import { redirectUrl } from "./oidcLogin";

async function main(folder: string, url: string, address: string, proxyPort: string): Promise<void> {
    const { default: Provider } = await import("oidc-provider");
    const read = (name: string) => readFileSync(join(folder, name), "utf8");
    const provider = new Provider(url, {
        clients: clients.map((id) => ({
            client_id: id,
            token_endpoint_auth_method: "none",
            redirect_uris: [redirectUrl],
        })),
        jwks: { keys: [JSON.parse(read("signing-key.json"))] },
        claims: { openid: ["sub", "tenant"], email: ["email", "email_verified"], groups: ["groups"] },
        conformIdTokenClaims: false, // the API server reads only the ID token
        findAccount: (_: unknown, sub: keyof typeof accounts) => ({
            accountId: sub,
            claims: () => ({ sub, ...accounts[sub] }),
        }),
    });
    const { host, port } = new URL(url);
    const server = createServer({ key: read("server.key"), cert: read("server.pem") }, provider.callback());
    const proxy = createProxy().on("connect", (request, client) => {
        client.on("error", () => client.destroy());
        if (request.url !== host) {
            client.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
            return;
        }
        const issuer = connect(Number(port), address, () => {
            client.write("HTTP/1.1 200 Connection established\r\n\r\n");
            issuer.pipe(client).pipe(issuer);
        }).on("error", () => client.destroy());
    });
    await once(server.listen(Number(port), address), "listening");
    await once(proxy.listen(Number(proxyPort), address), "listening");
    process.on("disconnect", () => process.exit());
    process.send?.("listening");
}

main(...(process.argv.slice(2) as Parameters<typeof main>));
