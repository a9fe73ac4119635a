import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import {
    adoptedPki,
    type CaPair,
    externalPki,
    type ImportedPki,
    madePki,
    type PkiImport,
    type PkiSource,
    recoveredPki,
    type TokenKey,
} from "./pkiSource";
import type { RecoveredPki } from "./recovered";

/**
 * The PKI that all masters share now. During a rotation, the next generation is trusted in addition to the current one,
 * and signs in the second phase. So a client that trusts both can use masters that have completed the phase, and
 * masters that have not (https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/).
 */
export function presentPki(
    name: string,
    plan: ClusterPlan,
    importFrom: PkiImport | ImportedPki | undefined,
    opts: pulumi.CustomResourceOptions,
    recovered?: RecoveredPki,
): PkiSource {
    const { generation, rotate, external } = plan.pki;
    if (external) {
        return externalPki(name, external, plan, opts, recovered);
    }
    const present = recovered
        ? recoveredPki(recovered, plan)
        : importFrom && generation === 1
          ? adoptedPki(name, importFrom, opts)
          : madePki(name, generation, plan, opts);
    if (!rotate) {
        return present;
    }
    const next = madePki(name, generation + 1, plan, opts);
    return rotate === "trust"
        ? { ...trusting(present, next), nextKubernetesCa: next.kubernetesCa }
        : trusting(next, present);
}

/** Signs with the first PKI, and trusts both. */
function trusting(one: PkiSource, other: PkiSource): PkiSource {
    return {
        kubernetesCa: trustingCa(one.kubernetesCa, other.kubernetesCa),
        etcdCa: one.etcdCa && trustingCa(one.etcdCa, other.etcdCa as CaPair),
        frontProxyCa: trustingCa(one.frontProxyCa, other.frontProxyCa),
        serviceAccount: trustingKey(one.serviceAccount, other.serviceAccount),
    };
}

function trustingCa(one: CaPair, other: CaPair): CaPair {
    return { ...one, trusted: bundle(one.certificate, other.certificate) };
}

function trustingKey(one: TokenKey, other: TokenKey): TokenKey {
    return { ...one, trusted: bundle(one.publicKey, other.publicKey) };
}

/** Joins several PEM texts. */
function bundle(...texts: pulumi.Output<string>[]): pulumi.Output<string> {
    return pulumi.all(texts).apply((known) => known.map((text) => `${text.trimEnd()}\n`).join(""));
}
