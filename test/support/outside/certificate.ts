import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";

/** Creates a CA ("ca.pem") and a certificate from it for all these hosts ("server.pem", "server.key"). */
export function makeCertificate(folder: string, hosts: string[]): void {
    mkdirSync(folder, { recursive: true });
    const sections = [
        "[req]\ndistinguished_name = name\n[name]\n",
        "[authority]\nbasicConstraints = critical, CA:true\n",
        `[server]\nsubjectAltName = ${hosts.map((host) => `${isIP(host) ? "IP" : "DNS"}:${host}`).join(", ")}\n`,
    ];
    writeFileSync(join(folder, "openssl.cnf"), sections.join(""));
    const make = (name: string, section: string, ...options: string[]) =>
        execFileSync(
            "openssl",
            [
                ...["req", "-x509", "-config", "openssl.cnf", "-extensions", section, "-days", "30"],
                ...["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", `/CN=test ${name}`],
                ...["-keyout", `${name}.key`, "-out", `${name}.pem`, ...options],
            ],
            { cwd: folder, stdio: "pipe" },
        );
    make("ca", "authority");
    make("server", "server", "-CA", "ca.pem", "-CAkey", "ca.key");
}
