import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { readText } from "../../config/files/readText";
import { ConfigError } from "../../config/validation/configError";
import { IssuedCertificate } from "./issuedCertificate";
import type { CaPair } from "./pkiSource";

/** Certificates that are trusted for etcd's CA, and the API servers' client certificate with its key: PEM. */
export interface EtcdClient {
    ca: pulumi.Output<string>;
    certificate: pulumi.Output<string>;
    privateKey: pulumi.Output<string>;
}

export interface EtcdClientArgs {
    plan: ClusterPlan;
    /** Key of the client certificate for a user-provided etcd. */
    key?: pulumi.Input<string>;
    /** CA of an etcd that this program manages. */
    ca?: CaPair;
}

/** Identity of the API servers for an etcd that does not run on the masters; undefined if the masters run etcd. */
export function etcdClient(
    name: string,
    { plan, key, ca }: EtcdClientArgs,
    opts: pulumi.CustomResourceOptions,
): EtcdClient | undefined {
    const { etcd } = plan;
    if (etcd.topology === "existing") {
        return {
            ca: pulumi.output(readText(etcd.caFile).text),
            certificate: pulumi.output(readText(etcd.certificateFile).text),
            privateKey: pulumi.secret(key ?? ""),
        };
    }
    if (etcd.topology === "stacked" || !ca) {
        return undefined;
    }
    const subject = { commonName: "kube-apiserver-etcd-client" };
    const issued = new IssuedCertificate(name, { ca, subject, uses: ["client_auth"] }, opts);
    return { ca: ca.trusted, certificate: issued.certificate, privateKey: issued.privateKey };
}

/** @throws ConfigError if etcd is user-provided and the key for it is missing */
export function requireEtcdClientKey({ etcd }: ClusterPlan, key?: pulumi.Input<string>): void {
    if (etcd.topology === "existing" && key === undefined) {
        const words = `is missing: the key of ${etcd.certificateFile} ('pulumi config set --secret etcdClientKey < client.key')`;
        throw new ConfigError([{ path: "etcdClientKey", words }]);
    }
}
