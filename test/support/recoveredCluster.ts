import { createPublicKey } from "node:crypto";
import type { RecoveredFacts, RecoveredPki, RecoveredValues } from "../../components/pki/recovered";
import { testCa } from "./pki/testCa";

export const recoveredEncryptionKey = Buffer.alloc(32, "recovered").toString("base64");

/** What masters with stacked etcd have. */
export const pkiOnMasters: RecoveredPki = {
    ...Object.fromEntries(
        ["ca", "front-proxy-ca", "etcd/ca"].flatMap((name) => [
            [`${name}.crt`, testCa.certificate],
            [`${name}.key`, testCa.privateKey],
        ]),
    ),
    "sa.key": testCa.privateKey,
    "sa.pub": createPublicKey(testCa.privateKey).export({ type: "spki", format: "pem" }) as string,
};

export const recoveredFacts: RecoveredFacts = { hosts: ["m1", "m2", "m3", "w1"], fieldManagers: {} };

/** The secrets of a cluster with encryption, by the names of their Stashes. */
export function recoveredSecrets(cluster: string, pki = pkiOnMasters): RecoveredValues {
    return { [`${cluster}-recovered-pki-1`]: pki, [`${cluster}-recovered-encryption-key-1`]: recoveredEncryptionKey };
}
