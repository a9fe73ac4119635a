import * as pulumi from "@pulumi/pulumi";
import type { ExternalEtcdConfig } from "../../config/schema/cluster";
import { listFile } from "../hostFiles/delivery";
import { etcdEndpoints, lostMembers, memberEndpoint } from "../hostFiles/etcdEndpoints";
import { initPeers } from "../hostFiles/initPeers";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import type { ClusterContext } from "../nodes/clusterContext";
import { InitHost } from "../nodes/initHost";
import type { JoiningMaster } from "../nodes/joiningMaster";
import { LostHost } from "../nodes/lostHost";
import { oneAtATime, type Rollout } from "../nodes/rollout";
import type { Ends } from "../pki/certificateWarnings";
import { externalEtcdType } from "../pulumi/clusterTypes";
import { requireCluster } from "../pulumi/innerComponent";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import { EtcdMember } from "./etcdMember";

export interface ExternalEtcdArgs extends ClusterContext {
    /** Each master is prepared before etcd changes: it refuses a different topology for an existing cluster. */
    masters: JoiningMaster[];
}

/** etcd on dedicated hosts. One member initializes it, the others join one after another. */
export class ExternalEtcd extends pulumi.ComponentResource {
    /** The joins of all members. */
    readonly ready: HostStep[];
    readonly members: EtcdMember[];

    private readonly joined: Rollout<EtcdMember>;

    constructor(
        name: string,
        private readonly args: ExternalEtcdArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        requireCluster("ExternalEtcd", args?.plan);
        super(externalEtcdType, name, {}, opts);
        const { cluster, plan, masters } = args;
        const child = { parent: this };
        const initHost = new InitHost(
            `${cluster}-etcd-init-host`,
            {
                setting: "etcd.initHost",
                chosen: (plan.etcd as ExternalEtcdConfig).initHost,
                first: plan.etcdHosts[0].name,
            },
            child,
        );
        const members = plan.etcdHosts.map((host) => new EtcdMember({ ...args, host }, initHost.settings, child));
        const mastersPrepared = masters.map(({ prepared }) => prepared);

        const reconciled = oneAtATime(members, (member, earlier) => member.reconcile([...mastersPrepared, ...earlier]));
        const initialized = this.startFirstMember(initHost, members, [...reconciled.all, ...mastersPrepared]);
        const removed = this.removeLostMembers(members[0], initialized);
        this.joined = oneAtATime(members, (member, earlier) =>
            member.join(members, [reconciled.on(member), initialized, ...removed, ...earlier]),
        );
        this.members = members;
        this.ready = this.joined.all;
        this.registerOutputs({});
    }

    /** The hosts of the members, with the steps by which they have joined. */
    get hosts(): { host: Host; joined: HostStep }[] {
        return this.members.map((member) => ({ host: member.host, joined: this.joined.on(member) }));
    }

    /** Earliest expiry of each member's certificates. */
    get certificatesEnd(): pulumi.Output<Ends> {
        return pulumi.output(
            Object.fromEntries(this.members.map((member) => [member.config.name, member.certificatesEnd])),
        );
    }

    /**
     * Sets the members' addresses in one API server after another. Members that were removed leave at the end of the
     * update, when no API server uses them.
     * @param mastersJoined the masters' joins
     */
    publishEndpoints(masters: JoiningMaster[], mastersJoined: Rollout<JoiningMaster>): void {
        const { plan } = this.args;
        const lost = lostMembers(plan).map(memberEndpoint);
        const files = [listFile("etcd-endpoints", etcdEndpoints(plan) ?? []), listFile("etcd-lost", lost)];
        oneAtATime(masters, (master, earlier) =>
            master.host.register(
                "etcd-endpoints",
                { files },
                { parent: this, dependsOn: [mastersJoined.on(master), ...this.ready, ...earlier] },
            ),
        );
    }

    /** Starts the first member, once in the life of the cluster. */
    private startFirstMember(initHost: InitHost, members: EtcdMember[], dependsOn: pulumi.Resource[]): HostStep {
        const { plan, pki, restored } = this.args;
        const files = pulumi
            .all([pki.clusterFile, initHost.settings, restored?.forEtcd ?? []])
            .apply(([clusterFile, settings, data]) => [clusterFile, settings, initPeers(plan, "etcd"), ...data]);
        const inputs = { args: joinArguments(plan), files };
        return initHost.stepOnce("etcd-found", members, () => inputs, { parent: this, dependsOn });
    }

    private removeLostMembers(by: EtcdMember, initialized: pulumi.Resource): HostStep[] {
        const { plan, ...context } = this.args;
        const step = { survivor: by.host, step: "forget-etcd" as const, files: [], after: [initialized, by.prepared] };
        return lostMembers(plan).map((host) => new LostHost({ ...context, host, ...step }, { parent: this }).forgotten);
    }
}
