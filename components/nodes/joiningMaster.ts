import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { NodeConfig } from "../../config/schema/cluster";
import { controlPlaneFiles } from "../hostFiles/controlPlaneFiles";
import { type DeliveredFile, listFile } from "../hostFiles/delivery";
import { encryptionFile } from "../hostFiles/encryptionConfiguration";
import { etcdEndpoints, etcdPrefix } from "../hostFiles/etcdEndpoints";
import { stackedQuota } from "../hostFiles/etcdQuota";
import { masterJoinConfiguration, masterSettings } from "../hostFiles/kubeadmConfiguration";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import { type BackEnd, backEndOf } from "../hostFiles/nginxConfiguration";
import { packagesDigest } from "../hostFiles/packagesDigest";
import { encryptionFiles } from "../pki/encryptionKeys";
import type { EtcdClient } from "../pki/etcdClient";
import { caFiles } from "../pki/stepIdentities";
import { requireCluster } from "../pulumi/innerComponent";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import { lastLine } from "../ssh/lastLine";
import { clusterHost } from "./clusterContext";
import { ClusterNode, type ClusterNodeArgs, certificatesUntilFile, type NodeKind } from "./node";

/**
 * A control-plane node: API server, scheduler, controller manager and etcd member. The node that ran `kubeadm init` is
 * a master like the others: its join finds that it is done.
 */
export class JoiningMaster extends ClusterNode {
    readonly host: Host;
    readonly prepared: HostStep;
    readonly backEnd: BackEnd;
    /** Certificates and kubeconfigs that kubeadm cannot make on this host; undefined if kubeadm makes them. */
    readonly given?: pulumi.Output<DeliveredFile[]>;
    protected readonly kind: NodeKind;
    /** Kubeconfig for the join, a secret. */
    private readonly identity: pulumi.Output<string>;

    /**
     * Prepares the host (hosts/steps/prepare.sh). That waits for no other one.
     * @param initRecord names the master that initializes the cluster
     */
    constructor(
        args: ClusterNodeArgs,
        initRecord: pulumi.Output<DeliveredFile>,
        opts: pulumi.ComponentResourceOptions,
    ) {
        requireCluster("JoiningMaster", args?.plan);
        super("master", args, opts);
        const { plan, host, pki, encryption, restoreKeys, machines } = args;
        this.backEnd = backEndOf(host, plan.kubeadm.bindPort);

        // If the user keeps the CAs' keys, the host gets all its certificates from this program.
        const certificate = pki.given && pki.nodeCertificate(host.name, { parent: this });
        this.given = certificate && pki.given?.ofMaster(host, certificate, { parent: this });
        const nextCertificates = this.given && pki.given?.besideOfMaster(this.given, pki.masterFiles);
        this.identity = pki.identities.joining(host, certificate);

        const settings = masterSettings(plan, host);
        const controlPlane = controlPlaneFiles(plan);
        this.kind = {
            settings: [settings, ...controlPlane.map(({ path, content }) => `${path} ${content}`)].join(""),
            actsAs: allFiles(
                pki.identities.administratorFiles(caFiles.node),
                pki.identities.nodeFiles(host, certificate),
            ),
            maintainFiles: allFiles(
                nextCertificates ?? pki.masterFilesBeside("/run/kubeadm-ha/shared-pki"),
                encryptionFiles(encryption, "/run/kubeadm-ha/encryption.yaml"),
                restoreKeys ?? [],
            ),
        };

        this.host = clusterHost(args, host.name, { rebuilds: machines?.get(host.name)?.record(this), brief: false });
        const files = pulumi
            .all([pki.renewalClock.until, initRecord, nextCertificates ?? []])
            .apply(([until, record, more]) => [
                record,
                { path: "/etc/kubeadm-ha/kubeadm.yaml", mode: "0600", content: settings },
                certificatesUntilFile(until),
                ...controlPlane,
                ...more,
            ]);
        this.prepared = this.prepare(masterJoinConfiguration(plan, host), files);
    }

    /**
     * Runs `kubeadm join` for the control plane (hosts/steps/join.sh). The host gets the shared CAs and keys from this program, so
     * it needs no bootstrap token and no certificate key.
     */
    join(after: pulumi.Input<pulumi.Resource>[]): HostStep {
        const { plan, host, pki, encryption, restoreKeys } = this.args;
        const files = this.joinFiles(this.identity, [
            pki.identities.administratorFiles(caFiles.given),
            pki.masterFiles,
            this.given ?? [],
            encryptionFiles(encryption, encryptionFile),
            restoreKeys ?? [],
            [earlierMasters(plan, host)],
        ]);
        const dependsOn = [this.prepared, ...after];
        const joined = this.host.register("join", { args: joinArguments(plan), files }, { parent: this, dependsOn });
        this.afterJoin(joined);
        return joined;
    }

    /**
     * Puts new packages next to the running ones, for a later `reconcile`. Gives a full etcd its configured quota.
     * @param after the same step on other masters
     */
    stage(after: pulumi.Input<pulumi.Resource>[]): HostStep {
        const { plan } = this.args;
        const quota = stackedQuota(plan);
        const args = [plan.kubernetesVersion, ...packagesDigest(plan), ...(quota ? [`quota=${quota}`] : [])];
        return this.host.register("stage", { args }, { parent: this, dependsOn: [this.prepared, ...after] });
    }

    /**
     * Checks that this master can use an etcd that does not run on the masters.
     * @param after the joins of etcd's members, if this program manages them
     */
    checkEtcd(after: pulumi.Resource[]): HostStep {
        const { pki, plan } = this.args;
        const endpoints = etcdEndpoints(plan) ?? [];
        const { ca, certificate, privateKey } = pki.etcdClient as EtcdClient;
        const file = (name: string, content: string) => ({
            path: `/run/kubeadm-ha/etcd/${name}`,
            mode: "0600",
            content,
        });
        const files = pulumi
            .all([ca, certificate, privateKey])
            .apply(([caContent, certificateContent, keyContent]) => [
                file("ca.crt", caContent),
                file("client.crt", certificateContent),
                file("client.key", keyContent),
                file("prefix", etcdPrefix(plan)),
                file("endpoints", endpoints.map((endpoint) => `${endpoint}\n`).join("")),
            ]);
        const dependsOn = [this.prepared, ...after];
        return this.host.register("check-etcd", { files: pulumi.secret(files) }, { parent: this, dependsOn });
    }
}

function allFiles(...lists: pulumi.Input<DeliveredFile[]>[]): pulumi.Output<DeliveredFile[]> {
    return pulumi.all(lists).apply((files) => files.flat());
}

/** The masters that become members of etcd before this one, if several join at the same time (hosts/steps/join.sh). */
function earlierMasters({ masters }: ClusterPlan, { name }: NodeConfig): DeliveredFile {
    const names = masters.map((master) => master.name).filter((other) => other.localeCompare(name, "en") < 0);
    return listFile("earlier-masters", names.sort());
}

/**
 * Earliest expiry of the certificates that kubeadm made on a master, RFC 3339; empty if no step has reported it yet.
 * @param steps the steps that report it
 */
export function certificatesEnd(...steps: HostStep[]): pulumi.Output<string> {
    // Certificates are only ever renewed, so the latest report is the current one.
    const latest = (ends: string[]) => ends.map((end) => lastLine(end ?? "")).sort()[ends.length - 1];
    return pulumi.all(steps.map(({ stdout }) => stdout)).apply(latest);
}

/**
 * A file that makes `maintain` run if the engine was killed during this master's upgrade, and the configuration has the
 * previous version again. The state has that version, too, so Pulumi would not run it.
 * @param report of this master's step `stage` (hosts/lib/control-plane/way-back.sh)
 */
export function reversedUpgrade(report: string): DeliveredFile[] {
    const time = /^reversed=(\S+)$/m.exec(report)?.[1];
    return time ? [listFile("reversed-upgrade", [time])] : [];
}
