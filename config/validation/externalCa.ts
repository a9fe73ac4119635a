import { X509Certificate } from "node:crypto";
import { FileError, orFileError } from "../files/fileError";
import { readText } from "../files/readText";
import type { CompleteClusterConfig, ExternalCaConfig } from "../schema/cluster";
import { nodeAddress } from "../schema/nodeAddress";
import type { Mistake } from "./configError";

type CaFile = "caFile" | "frontProxyCaFile" | "etcdCaFile";

const root = "cluster.pki.external";

/** Risks if a CA is the same as another one. */
const sameAs: Record<CaFile, string> = {
    caFile: "",
    frontProxyCaFile: "any client with a certificate of the cluster could impersonate other users",
    etcdCaFile: "any client with a certificate of that CA could read and write all data in etcd",
};

/** Checks the external CAs, and finds settings that need CA keys in Pulumi. */
export function externalCaMistakes(config: CompleteClusterConfig): Mistake[] {
    const { external } = config.pki;
    return external
        ? [...caMistakes(external), ...etcdMistakes(config, external), ...contradictions(config), ...addresses(config)]
        : [];
}

function caMistakes(external: ExternalCaConfig): Mistake[] {
    const mistakes: Mistake[] = [];
    const seen = new Map<string, CaFile>();
    for (const setting of ["caFile", "frontProxyCaFile", "etcdCaFile"] as const) {
        const file = external[setting];
        if (file === undefined) {
            continue;
        }
        const path = `${root}.${setting}`;
        const read = orFileError(() => readText(file));
        if (read instanceof FileError) {
            mistakes.push({ path, words: read.message });
            continue;
        }
        const ca = caIn(read.text);
        if (typeof ca === "string") {
            mistakes.push({ path, words: `"${file}" ${ca}` });
            continue;
        }
        const key = ca.publicKey.export({ type: "spki", format: "pem" }) as string;
        const same = seen.get(key);
        seen.set(key, same ?? setting);
        if (same) {
            const words = `is the same CA as ${root}.${same}: ${sameAs[setting]}; use a separate CA`;
            mistakes.push({ path, words, comparedWith: [`${root}.${same}`] });
        }
    }
    return mistakes;
}

/** Returns the CA's certificate, or what is wrong with the file. */
function caIn(text: string): X509Certificate | string {
    if (/PRIVATE KEY/.test(text)) {
        return "contains a private key, which must stay with the CA; set a file with only the CA's certificate";
    }
    const found = text.match(/-----BEGIN CERTIFICATE-----/g)?.length ?? 0;
    if (found > 1) {
        return `contains ${found} certificates; it must contain only that of the signing CA`;
    }
    try {
        const certificate = new X509Certificate(text);
        return certificate.ca ? certificate : "is not the certificate of a CA (basicConstraints: CA:TRUE is missing)";
    } catch {
        return "is not a certificate in PEM format";
    }
}

function etcdMistakes({ etcd }: CompleteClusterConfig, { etcdCaFile }: ExternalCaConfig): Mistake[] {
    const topology = "cluster.etcd.topology";
    const path = `${root}.etcdCaFile`;
    if (etcd.topology === "external") {
        const words = `"external" cannot be combined with pki.external; use "stacked", or "existing" for your own etcd`;
        return [{ path: topology, words, example: "stacked", comparedWith: [root] }];
    }
    if (etcd.topology === "existing") {
        const words = `is not used with your own etcd, whose CA is etcd.caFile; remove it`;
        return etcdCaFile ? [{ path, words, comparedWith: [topology] }] : [];
    }
    return etcdCaFile
        ? []
        : [
              {
                  path,
                  words: "is missing; it is required if the masters run etcd",
                  example: "./pki/etcd-ca.crt",
                  comparedWith: [topology],
              },
          ];
}

function contradictions({ masters, pki, kubeadm }: CompleteClusterConfig): Mistake[] {
    const mistakes: Mistake[] = [];
    const comparedWith = [root];
    if (pki.rotate || pki.generation > 1) {
        mistakes.push({
            path: pki.rotate ? "cluster.pki.rotate" : "cluster.pki.generation",
            words: "cannot be combined with pki.external; this program does not rotate your own CAs",
            comparedWith,
        });
    }
    masters.forEach(({ adopt }, index) => {
        if (adopt) {
            const words = "true cannot be combined with pki.external; an adopted cluster keeps its CAs";
            mistakes.push({ path: `cluster.masters[${index}].adopt`, words, comparedWith });
        }
    });
    for (const setting of ["rotateCertificates", "serverTLSBootstrap"] as const) {
        if (kubeadm.kubeletConfiguration[setting] === true) {
            mistakes.push({
                path: `cluster.kubeadm.kubeletConfiguration.${setting}`,
                words: "true cannot be combined with pki.external; nothing in the cluster signs the requests of kubelets",
                comparedWith,
            });
        }
    }
    return mistakes;
}

/** Finds masters without a known IP address. Their certificates are signed before any host is contacted. */
function addresses({ masters }: CompleteClusterConfig): Mistake[] {
    return masters.flatMap((master, index) =>
        nodeAddress(master)
            ? []
            : [
                  {
                      path: `cluster.masters[${index}].nodeIp`,
                      words: `is missing; with pki.external, a master's certificates are signed for its IP address, but host is the name ${master.host}`,
                      example: "192.0.2.11",
                      comparedWith: [`cluster.masters[${index}].host`],
                  },
              ],
    );
}
