import * as pulumi from "@pulumi/pulumi";
import type { EtcdHostConfig, ExternalEtcdConfig } from "../../config/schema/cluster";
import { nodeAddress } from "../../config/schema/nodeAddress";
import { containerdConfiguration } from "../hostFiles/containerdConfiguration";
import { type DeliveredFile, listFile } from "../hostFiles/delivery";
import { etcdKubeletConfiguration, etcdMemberConfiguration } from "../hostFiles/etcdConfiguration";
import { lostMembers, memberEndpoint } from "../hostFiles/etcdEndpoints";
import { etcdMemberSettings, proxySettings } from "../hostFiles/hostSettings";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import { packagesDigest } from "../hostFiles/packagesDigest";
import { registryCasDigest } from "../hostFiles/registryCas";
import { shortDigest } from "../hostFiles/shortDigest";
import { byName } from "../nodes/byName";
import { type ClusterContext, clusterHost } from "../nodes/clusterContext";
import { checkStillJoined } from "../nodes/joinChecks";
import { endOf } from "../pki/certificateEnd";
import { IssuedCertificate, type IssuedCertificateArgs } from "../pki/issuedCertificate";
import type { CaPair } from "../pki/pkiSource";
import { etcdMemberType } from "../pulumi/nodeTypes";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";

export interface EtcdMemberArgs extends ClusterContext {
    host: EtcdHostConfig;
}

const pkiFolder = "/etc/kubernetes/pki/etcd";

/**
 * A member of the external etcd: a static pod under a dedicated kubelet, as kubeadm documents it. The CA's key is on no
 * host: Pulumi issues the certificates.
 */
export class EtcdMember extends pulumi.ComponentResource {
    readonly host: Host;
    readonly config: EtcdHostConfig;
    readonly endpoint: string;
    readonly prepared: HostStep;
    /** Earliest expiry of its certificates, RFC 3339. */
    readonly certificatesEnd: pulumi.Output<string>;
    private readonly certificates: pulumi.Output<DeliveredFile[]>;

    /** @param initRecord names the host that starts the first member */
    constructor(
        private readonly args: EtcdMemberArgs,
        initRecord: pulumi.Output<DeliveredFile>,
        opts: pulumi.ComponentResourceOptions,
    ) {
        super(etcdMemberType, `${args.cluster}-${args.host.name}`, {}, opts);
        const { plan, host, pki, machines } = args;
        this.host = clusterHost(args, host.name, { rebuilds: machines?.get(host.name)?.record(this) });
        this.config = host;
        this.endpoint = memberEndpoint(host);
        const files = pulumi
            .all([pki.clusterFile, initRecord])
            .apply(([clusterFile, record]) => [
                clusterFile,
                etcdMemberSettings(host, plan),
                this.containerdFile,
                record,
            ]);
        this.host.record("etcd", { parent: this });
        this.prepared = this.host.register("prepare", { files }, { parent: this });
        this.certificates = this.certificateFiles(pki.etcdCa as CaPair);
        const ends = (files: DeliveredFile[]) =>
            files.filter(({ path }) => path.endsWith(".crt")).map(({ content }) => endOf(content));
        // Only the keys among the files are secret.
        this.certificatesEnd = pulumi.unsecret(this.certificates.apply((files) => ends(files).sort()[0]));
        this.registerOutputs({});
    }

    /** Delivers certificates, version and settings to the host. An existing member is updated to them. */
    reconcile(after: pulumi.Resource[]): HostStep {
        const { pki, plan, host } = this.args;
        const lost = lostMembers(plan).map((one) => `${one.name} ${nodeAddress(one)}`);
        const files = pulumi
            .all([pki.clusterFile, pki.etcdCaFile, this.certificates])
            .apply(([clusterFile, caFile, own]) => [
                clusterFile,
                caFile,
                ...own,
                this.containerdFile,
                configuration("etcd.yaml", etcdMemberConfiguration(plan, host)),
                configuration("etcd-kubelet.yaml", etcdKubeletConfiguration(plan)),
                ...(lost.length > 0 ? [listFile("lost-members", lost)] : []),
                // Nothing reads these files. A change makes the step run.
                ...(plan.proxy ? [configuration("proxy", shortDigest(JSON.stringify(proxySettings(plan))))] : []),
                configuration("packages", [plan.kubernetesVersion, ...packagesDigest(plan)].join(" ")),
                registryCasDigest(plan),
            ]);
        return this.host.register(
            "maintain-etcd",
            { files: pulumi.secret(files) },
            { parent: this, dependsOn: [this.prepared, ...after] },
        );
    }

    /**
     * Makes the host a member.
     * @param members all of them, joined or not
     * @param after this host has its certificates and settings, and etcd is initialized
     */
    join(members: EtcdMember[], after: pulumi.Resource[]): HostStep {
        const others = byName(members).filter((member) => member !== this);
        const endpoints = others.map(({ endpoint }) => endpoint);
        // It stays until the host has joined, for the case that it has to leave before that.
        const file = { ...listFile("etcd-peers", endpoints), path: "/var/lib/kubeadm-ha/etcd-peers" };
        const { plan, host, pki, machines } = this.args;
        const inputs = {
            args: joinArguments(plan),
            files: pki.clusterFile.apply((clusterFile) => [clusterFile, file]),
        };
        const joined = this.host.register("join-etcd", inputs, { parent: this, dependsOn: after });
        checkStillJoined(this, "join-etcd", joined, machines?.get(host.name));
        return joined;
    }

    /** containerd's configuration. An existing member applies it when it is updated. */
    private get containerdFile(): DeliveredFile {
        const content = containerdConfiguration(this.args.plan.containerd);
        return { ...configuration("containerd.toml", content), mode: "0600" };
    }

    private certificateFiles(ca: CaPair): pulumi.Output<DeliveredFile[]> {
        const { cluster, host, plan } = this.args;
        const { validityDays, renewalDays } = (plan.etcd as ExternalEtcdConfig).certificates;
        const names = {
            dnsNames: [host.name, "localhost"],
            ipAddresses: [nodeAddress(host) as string, "127.0.0.1", "::1"],
        };
        const pair = (
            file: string,
            args: Pick<IssuedCertificateArgs, "subject" | "uses" | "dnsNames" | "ipAddresses">,
        ) => {
            const issued = new IssuedCertificate(
                `${cluster}-${host.name}-etcd-${file}`,
                {
                    ca,
                    ...args,
                    validityHours: validityDays * 24,
                    renewalHours: Math.max(renewalDays * 24, validityDays * 12),
                },
                { parent: this },
            );
            return pulumi.all([issued.certificate, issued.privateKey]).apply(([certificate, privateKey]) => [
                { path: `${pkiFolder}/${file}.crt`, mode: "0644", content: certificate },
                { path: `${pkiFolder}/${file}.key`, mode: "0600", content: privateKey },
            ]);
        };
        const subject = { commonName: host.name };
        const both: IssuedCertificateArgs["uses"] = ["server_auth", "client_auth"];
        return pulumi
            .all([
                pair("server", { subject, uses: both, ...names }),
                pair("peer", { subject, uses: both, ...names }),
                pair("healthcheck-client", {
                    subject: { commonName: "kube-etcd-healthcheck-client" },
                    uses: ["client_auth"],
                }),
            ])
            .apply((files) => files.flat());
    }
}

function configuration(name: string, content: string): DeliveredFile {
    return { path: `/etc/kubeadm-ha/${name}`, mode: "0644", content };
}
