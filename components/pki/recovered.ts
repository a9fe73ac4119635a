import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { ConfigError } from "../../config/validation/configError";
import type { BroughtKeys } from "../hostFiles/encryptionConfiguration";
import { lastResourceOutputs } from "../pulumi/lastOutputs";
import { stashType } from "../pulumi/pluginTypes";
import { parseUrn } from "../pulumi/urn";

/** What `recover --state` has found on the hosts, other than secrets. */
export interface RecoveredFacts {
    /** The cluster id of the lost state, if it had one. */
    formerId?: string;
    /** The masters, workers and members of an external etcd. */
    hosts: string[];
    /** The masters' certificates are valid at least until then: RFC 3339. */
    until?: string;
    /** VRRP's virtual router id. */
    routerId?: number;
    /** The last `maintenance.generation` of each host, also of load balancers; 0 if it had none. */
    rounds?: Record<string, number>;
    /** Managers of the fields that the lost stack has applied, by `nameOf` the object. */
    fieldManagers: Record<string, string>;
}

/** PEM, by the path below /etc/kubernetes/pki. Certificates of an external etcd have the names of their resources. */
export type RecoveredPki = Record<string, string>;

/** The values of the Stashes that `recover --state` has written, by their names. */
export type RecoveredValues = Record<string, unknown>;

export { stashType };

/** Names of these Stashes. They are part of URNs: never change them. */
export const recoveredNames = (cluster: string) => ({
    facts: `${cluster}-recovered`,
    pki: (generation: number): string => `${cluster}-recovered-pki-${generation}`,
    encryptionKey: (generation: number): string => `${cluster}-recovered-encryption-key-${generation}`,
    broughtKeys: `${cluster}-recovered-brought-encryption-keys`,
    /** Written by the first `pulumi up` that gets to its end. */
    done: `${cluster}-recovered-done`,
});

/** Reads them from the state; undefined if the cluster was not recovered. */
export async function lastRecovered(cluster: string): Promise<RecoveredValues | undefined> {
    const { facts } = recoveredNames(cluster);
    const stashes = Object.entries(await lastResourceOutputs()).flatMap(([urn, resource]) => {
        const { type, name } = parseUrn(urn);
        return type === stashType && name.startsWith(facts) ? [[name, resource?.outputs?.output]] : [];
    });
    return stashes.length > 0 ? Object.fromEntries(stashes) : undefined;
}

/** The secrets of a recovered cluster. Like a key that Pulumi makes, each stays in the state for as long as it is used. */
export class RecoveredKeys {
    readonly facts: RecoveredFacts;
    protected readonly names: ReturnType<typeof recoveredNames>;

    constructor(
        private readonly cluster: string,
        protected readonly values: RecoveredValues,
    ) {
        this.names = recoveredNames(cluster);
        this.facts = values[this.names.facts] as RecoveredFacts;
    }

    /** Undefined if the masters did not have this generation. */
    pki(generation: number, cluster: pulumi.Resource): RecoveredPki | undefined {
        return this.kept(this.names.pki(generation), cluster);
    }

    /** In base64; undefined if the masters did not have this generation. */
    encryptionKey(generation: number, cluster: pulumi.Resource): string | undefined {
        return this.kept(this.names.encryptionKey(generation), cluster);
    }

    /** The first `pulumi up` moves them to the resource that any adopted cluster has for them. */
    get broughtKeys(): BroughtKeys | undefined {
        return this.values[this.names.broughtKeys] as BroughtKeys | undefined;
    }

    /**
     * Runs before anything is registered: after an error, the engine still creates the resources that it knows.
     * @throws ConfigError if a member of an external etcd needs a certificate from a CA whose key is lost
     */
    refuseNewEtcdMembers({ pki, etcdHosts, indexes }: ClusterPlan): void {
        const files = this.values[this.names.pki(pki.generation)] as RecoveredPki | undefined;
        if (!files || "etcd/ca.key" in files || pki.external || pki.rotate === "sign") {
            return;
        }
        const mistakes = etcdHosts
            .filter((host) => {
                const certificate = files[`${this.cluster}-${host.name}-etcd-server.crt`];
                return !certificate || !new X509Certificate(certificate).checkIP(nodeAddress(host) as string);
            })
            .map(({ name }) => ({
                path: `cluster.etcd.hosts[${indexes[name]}]`,
                words: `is ${name}, which needs a new certificate. ${lostEtcdKey}`,
            }));
        if (mistakes.length > 0) {
            throw new ConfigError(mistakes, this.cluster);
        }
    }

    private kept<Value>(name: string, parent: pulumi.Resource): Value | undefined {
        const value = this.values[name] as Value | undefined;
        if (value !== undefined) {
            new pulumi.Stash(name, { input: pulumi.secret(value) }, { parent });
        }
        return value;
    }
}

/** What to do about the CA of an external etcd, whose key was on no host. */
export const lostEtcdKey =
    "The key of etcd's CA was lost with the former state, so etcd gets no new member and no new certificate. Rotate the CAs to get a new key (docs/security.md#rotate-the-cas)";
