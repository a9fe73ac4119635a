import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { basename } from "node:path";
import { parse } from "yaml";
import { secretOfIdentity } from "../../components/hostFiles/ageKey";
import { type BroughtKeys, encryptionFile, generationOf } from "../../components/hostFiles/encryptionConfiguration";
import { type EncryptionKey, keysInFile, withoutRepeats } from "../../components/hostFiles/keyRing";
import { retiredKeysOnMasters, snapshotKeyOnMasters } from "../../components/hostFiles/restoreKeys";
import { type RecoveredPki, type RecoveredValues, recoveredNames } from "../../components/pki/recovered";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { FoundCluster } from "./ownershipCheck";

/** Reads files below /etc/kubernetes/pki on a host: contents by path. */
export type ReadFiles = (host: string, paths: string[]) => Promise<Record<string, string>>;

/**
 * Reads the cluster's secrets, as the values of Stashes.
 * @throws Error if a key is not that of its certificate
 */
export async function readKeys(
    cluster: string,
    plan: ClusterPlan,
    { masters }: FoundCluster,
    read: ReadFiles,
): Promise<RecoveredValues> {
    const names = recoveredNames(cluster);
    const { topology } = plan.etcd;
    const [{ name: first }] = masters;
    const cas = plan.pki.external ? [] : ["ca", "front-proxy-ca", ...(topology === "stacked" ? ["etcd/ca"] : [])];
    const pki = await read(first, [...cas.flatMap(pair), "sa.key", "sa.pub"]);
    if (topology === "external" && !plan.pki.external) {
        const issued = async (host: string, file: string, resource: string): Promise<void> => {
            const files = await read(host, pair(file));
            for (const part of ["crt", "key"]) {
                pki[`${cluster}-${resource}.${part}`] = files[`${file}.${part}`];
            }
        };
        Object.assign(pki, await read(first, ["etcd/ca.crt"]));
        await issued(first, "apiserver-etcd-client", "pki-etcd-client");
        for (const { name } of plan.etcdHosts) {
            for (const file of ["server", "peer", "healthcheck-client"]) {
                await issued(name, `etcd/${file}`, `${name}-etcd-${file}`);
            }
        }
    }
    refuseOddKeys(pki);
    const values: RecoveredValues = { [names.pki(plan.pki.generation)]: pki };
    const file = basename(encryptionFile);
    // In an interrupted phase of a rotation, the masters have different keys.
    for (const { name, answer } of masters) {
        if (answer.key.map(generationOf).some((one) => one > 0 && !(names.encryptionKey(one) in values))) {
            const { resources, providers } = encryptedIn((await read(name, [file]))[file]);
            for (const key of providers.flatMap(generatedKeys)) {
                values[names.encryptionKey(generationOf(key.name))] = key.secret;
            }
            const brought = providers.filter((provider) => generatedKeys(provider).length === 0);
            if (brought.some((provider) => !("identity" in provider))) {
                values[names.broughtKeys] = {
                    resources,
                    providers: brought,
                    areInUse: !("identity" in brought[0]),
                } satisfies BroughtKeys;
            }
        }
    }
    return values;
}

/** The keys that only restores need. */
export interface KeysOfSnapshots {
    /** In base64. */
    snapshotKey?: string;
    retired: EncryptionKey[];
}

/** Asks each master, because an interrupted run may have reached only some. */
export async function readKeysOfSnapshots({ masters }: FoundCluster, read: ReadFiles): Promise<KeysOfSnapshots> {
    const found: KeysOfSnapshots = { retired: [] };
    for (const { name, answer } of masters.filter((one) => one.answer.restoreKeys.length > 0)) {
        const { [snapshotKeyOnMasters]: identity = "", [retiredKeysOnMasters]: ring } = await read(
            name,
            answer.restoreKeys,
        );
        found.snapshotKey ??= secretOfIdentity(identity)?.toString("base64");
        found.retired = withoutRepeats([...found.retired, ...(ring ? keysInFile(ring) : [])]);
    }
    return found;
}

function pair(name: string): string[] {
    return [`${name}.crt`, `${name}.key`];
}

type Key = { name: string; secret: string };
type Provider = { secretbox?: { keys: Key[] } };

function encryptedIn(encryptionConfiguration: string): { resources: string[]; providers: Provider[] } {
    // A message with the lines around a mistake would show a key.
    return parse(encryptionConfiguration, { prettyErrors: false }).resources[0];
}

function generatedKeys({ secretbox }: Provider): Key[] {
    return secretbox?.keys.filter(({ name }) => generationOf(name) > 0) ?? [];
}

function refuseOddKeys(pki: RecoveredPki): void {
    for (const file of Object.keys(pki).filter((path) => path.endsWith(".key"))) {
        const other = file.replace(/key$/, file === "sa.key" ? "pub" : "crt");
        if (!belongTogether(pki[file], pki[other])) {
            throw new Error(
                `${file} is not the key of ${other}. Put the right files into /etc/kubernetes/pki on the hosts, then run this again. The stack is still empty.`,
            );
        }
    }
}

function belongTogether(key: string, other: string): boolean {
    try {
        const wanted = other.includes("CERTIFICATE") ? new X509Certificate(other).publicKey : createPublicKey(other);
        return createPublicKey(createPrivateKey(key)).equals(wanted);
    } catch {
        return false; // not PEM
    }
}
