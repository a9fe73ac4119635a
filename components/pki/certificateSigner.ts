import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { secretIfAny } from "../pulumi/keepSecret";
import type { WantedCertificate } from "./certificateCheck";
import type { CaName, SigningRequest } from "./signingRequest";

export interface CertificateSignerArgs {
    ca: CaName;
    /** PEM. */
    caCertificate: string;
    /** The user's command. */
    command: string;
    /** How long certificates must be valid. */
    hours: number;
    /** Certificates that expire earlier are refused. When this changes, all certificates are signed again. */
    until: pulumi.Output<string>;
}

/** A certificate to sign. */
export interface CertificateRequest
    extends Pick<WantedCertificate, "commonName" | "organization" | "names" | "usages"> {
    /** PEM. */
    request: pulumi.Output<string>;
    /** PEM. */
    publicKey: pulumi.Output<string>;
}

/**
 * Has certificates signed by a CA whose key this program never sees. The user's command signs them, on the machine
 * where Pulumi runs, and not in a preview.
 */
export class CertificateSigner {
    constructor(private readonly args: CertificateSignerArgs) {}

    /** @returns the certificate, PEM, after a check that it is as requested */
    sign(name: string, certificate: CertificateRequest, opts: pulumi.CustomResourceOptions): pulumi.Output<string> {
        const { ca, caCertificate, command, hours, until } = this.args;
        const { request, publicKey, ...wanted } = certificate;
        const stdin = pulumi.all([request, publicKey, until]).apply(([csr, key, end]) => {
            const signing: SigningRequest = {
                name,
                ca,
                command,
                hours,
                request: csr,
                wanted: { ...wanted, publicKey: key, until: end, caCertificate },
            };
            return `${JSON.stringify(signing, null, 2)}\n`;
        });
        const run = signingCommand(process.cwd());
        // Signed again in place: resources that depend on it are updated, and never replaced.
        const signed = new local.Command(
            name,
            {
                create: run,
                update: run,
                stdin: secretIfAny(stdin, /^cluster\.pki\.external\.sign$/),
                logging: "stderr",
                addPreviousOutputInEnv: false,
            },
            opts,
        );
        return signed.stdout.apply((text) => `${text.trim()}\n`);
    }
}

/**
 * Command that runs signCertificate in the program's folder. The state records it, and all certificates are signed again if
 * it changes. So it has no path that differs between machines, or between versions of a package.
 */
function signingCommand(folder: string): string {
    const script = join(__dirname, "..", "signCertificate");
    const finds = (name: string) => {
        try {
            return Boolean(createRequire(join(folder, "program")).resolve(name));
        } catch {
            return false;
        }
    };
    if (!existsSync(`${script}.js`)) {
        // In a clone. The program may be in a different folder, without tsx.
        const tsx = finds("tsx/cjs") ? "tsx/cjs" : `./${relative(folder, require.resolve("tsx/cjs"))}`;
        return `node --require ${tsx} ${relative(folder, `${script}.ts`)}`;
    }
    const inPackage = "kubeadm-ha/signCertificate";
    if (finds(inPackage)) {
        return `node -e 'require("${inPackage}")'`;
    }
    const installed = `"\${PULUMI_HOME:-$HOME/.pulumi}"/plugins/resource-kubeadm-ha-*/components/signCertificate.js`;
    return `node "$(ls ${installed} | sort -V | tail -n 1)"`;
}
