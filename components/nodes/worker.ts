import * as pulumi from "@pulumi/pulumi";
import type { DeliveredFile } from "../hostFiles/delivery";
import { kubeletSettings, workerJoinConfiguration } from "../hostFiles/kubeadmConfiguration";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import { requireCluster } from "../pulumi/innerComponent";
import type { Host } from "../ssh/host";
import { workerScripts } from "../ssh/hostScripts";
import type { HostStep } from "../ssh/hostStep";
import { clusterHost } from "./clusterContext";
import { ClusterNode, type ClusterNodeArgs, type NodeKind } from "./node";

export interface WorkerArgs extends ClusterNodeArgs {
    /** Lets a master remove the Node that the host had before it got the disk with this number. */
    forgetFormer(disk: number, parent: pulumi.Resource): HostStep;
}

/** A worker node. There may be thousands, so it has only its record and its steps. Its host gets only its own key. */
export class Worker extends ClusterNode {
    readonly host: Host;
    readonly prepared: HostStep;
    protected readonly kind: NodeKind;
    /** Kubeconfig for the join, a secret. */
    private readonly identity: pulumi.Output<string>;
    /** What kubeadm cannot make on this host, because the user keeps the CA's key. */
    private readonly certificates?: pulumi.Output<DeliveredFile[]>;

    /** Prepares the host. That waits for no other one. */
    constructor(args: WorkerArgs, opts: pulumi.ComponentResourceOptions) {
        requireCluster("Worker", args?.plan);
        super("worker", args, opts);
        const { plan, host, pki } = args;
        // If the user keeps the CA's key, the certificate takes four more resources: their command must not sign it in every run.
        const certificate = pki.given && pki.nodeCertificate(host.name, { parent: this });
        this.certificates = certificate && pki.given?.ofWorker(certificate);
        this.identity = pki.identities.joining(host, certificate);
        this.kind = {
            settings: kubeletSettings(plan),
            actsAs: pki.identities.nodeFiles(host, certificate),
            maintainFiles: this.certificates && pki.given?.besideOfWorker(this.certificates),
        };
        this.host = clusterHost(args, host.name, {
            rebuilds: this.recordMachine(args),
            scripts: workerScripts(plan.packages.source),
            brief: true,
        });
        this.prepared = this.prepare(workerJoinConfiguration(plan, host));
    }

    /** Runs `kubeadm join` (hosts/steps/join.sh): once, and again for each new disk. */
    join(after: pulumi.Input<pulumi.Resource>[]): HostStep {
        const files = this.joinFiles(this.identity, [this.certificates ?? []]);
        const inputs = { args: joinArguments(this.args.plan), files };
        const earlier = [this.prepared, ...after];
        const rejoined = this.onNewDisk((suffix) =>
            this.host.register("rejoin", { ...inputs, suffix }, { parent: this, dependsOn: earlier }),
        );
        const dependsOn = rejoined?.apply((step) => (step ? [...earlier, step] : earlier)) ?? earlier;
        const joined = this.host.register("join", inputs, { parent: this, dependsOn });
        this.args.waits.returning.returnsAfter(this.config.name, joined);
        this.afterJoin(joined);
        return joined;
    }

    /**
     * Returns the number of new disks, on which every step of the host depends. It is known only after a master has removed the
     * former Node. So if the master refuses, no step changes, and the former machine can still leave the cluster.
     */
    private recordMachine({ host, machines, forgetFormer }: WorkerArgs): pulumi.Output<number> | undefined {
        const recorded = machines?.get(host.name)?.record(this);
        const forgotten = this.onNewDisk((disk) => forgetFormer(disk, this))?.apply((step) => step?.urn);
        return recorded && pulumi.all([recorded, forgotten]).apply(([disks]) => disks);
    }

    /** Registers a step if the machine has had a new disk. @param register gets the number of that disk */
    private onNewDisk(register: (disk: number) => HostStep): pulumi.Output<HostStep | undefined> | undefined {
        const machine = this.args.machines?.get(this.config.name);
        const registered = machine?.rebuilds.apply((disks) => (disks > 0 ? register(disks) : undefined));
        if (registered) {
            this.args.planned?.waitFor(registered);
        }
        return registered;
    }
}
