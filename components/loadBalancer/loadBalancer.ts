import * as pulumi from "@pulumi/pulumi";
import { forwardedPorts } from "../../config/forwarding";
import type { LoadBalancerConfig, VirtualIpConfig } from "../../config/schema/cluster";
import { nodeAddress } from "../../config/schema/nodeAddress";
import type { DeliveredFile } from "../hostFiles/delivery";
import { forwardFiles } from "../hostFiles/forwardConfiguration";
import { hostSettings } from "../hostFiles/hostSettings";
import { roster } from "../hostFiles/inventory";
import { keepalivedConfiguration } from "../hostFiles/keepalivedConfiguration";
import { joinArguments } from "../hostFiles/maintenanceSettings";
import { type BackEnd, nginxConfiguration } from "../hostFiles/nginxConfiguration";
import { type ClusterContext, clusterHost } from "../nodes/clusterContext";
import type { JoiningMaster } from "../nodes/joiningMaster";
import type { Pki } from "../pki/pki";
import { loadBalancerType } from "../pulumi/clusterTypes";
import { requireCluster } from "../pulumi/innerComponent";
import { afterWork } from "../pulumi/waiting";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";

export interface LoadBalancerArgs extends ClusterContext {
    host: LoadBalancerConfig;
    /** The first backend: the master that initializes the cluster. */
    first: pulumi.Output<BackEnd>;
    /** Steps before anything is installed. */
    after?: pulumi.Resource[];
}

/** nginx (stream) in front of the API servers, as a dedicated systemd service next to any other nginx on the host. */
export class LoadBalancer extends pulumi.ComponentResource {
    /** Afterwards the host is this cluster's load balancer, and forwards to the master that initializes. */
    readonly ready: HostStep;
    readonly config: LoadBalancerConfig;
    readonly host: Host;
    /** Installs nginx. */
    readonly prepared: HostStep;

    constructor(
        private readonly args: LoadBalancerArgs,
        opts: pulumi.ComponentResourceOptions,
    ) {
        requireCluster("LoadBalancer", args?.plan);
        super(loadBalancerType, `${args.cluster}-${args.host.name}`, {}, opts);
        const { plan, host, pki, machines } = args;
        this.config = host;
        const rebuilds = machines?.get(host.name)?.record(this);
        const isBooting = machines?.get(host.master ?? host.name)?.isBooting;
        this.host = clusterHost(args, host.name, { rebuilds, isBooting });
        const after = (dependsOn: pulumi.ResourceOptions["dependsOn"]): pulumi.ResourceOptions => ({
            parent: this,
            dependsOn,
        });

        const settings = hostSettings(host.name, "load-balancer", plan);
        const files = pki.clusterFile.apply((clusterFile) => [clusterFile, settings]);
        const booted = afterWork(machines?.get(host.master ?? "")?.booted(this), args.after);
        this.host.record("load-balancer", { parent: this });
        this.prepared = this.host.register("install-load-balancer", { files }, after(booted));
        // Follows the record of the master that initializes.
        const first = { args: joinArguments(plan), files: args.first.apply((backEnd) => [this.nginxFile([backEnd])]) };
        const firstBackEnd = this.host.register("first-back-end", first, after(this.prepared));
        this.ready = this.host.register("departures", { files: this.departureFiles(pki) }, after(firstBackEnd));
        this.registerOutputs({});
    }

    /**
     * Makes these masters the backends of the API, and sets up the ports of `forward`.
     * @param after the joins of all backends
     */
    setBackEnds(masters: JoiningMaster[], after: pulumi.Resource[]): HostStep {
        const { plan, host } = this.args;
        const files = [this.nginxFile(masters.map(({ backEnd }) => backEnd)), ...forwardFiles(host, plan)];
        // With the ports in the command, a plan shows which are opened and closed.
        const inputs = { args: forwardedPorts(plan), files };
        return this.host.register("back-ends", inputs, { parent: this, dependsOn: [this.ready, ...after] });
    }

    /**
     * Accepts VRRP packets from another load balancer. When the step goes, it no longer does, unless the other one
     * is lost: that may return with its old disk, and would take the address, too.
     */
    accept(other: LoadBalancerConfig): HostStep {
        const address = String(nodeAddress(other));
        return this.host.register(
            "peer",
            { suffix: address, args: [address], undo: { args: [address], lost: other.lost } },
            { parent: this, dependsOn: this.prepared },
        );
    }

    /**
     * Shares a virtual IP address with the other load balancers. When the step goes, this one hands it over. Its name has the host's
     * own address, so that also happens if the entry gets another host.
     * @param routerId VRRP's virtual router id, 1 to 255
     */
    shareAddress(virtualIp: VirtualIpConfig, routerId: pulumi.Input<number>, after: pulumi.Resource[]): HostStep {
        const files = pulumi.output(routerId).apply((id) => [
            {
                path: "/etc/kubeadm-ha/keepalived.conf.new",
                mode: "0644",
                content: keepalivedConfiguration(this.config, virtualIp, id),
            },
        ]);
        const { address } = virtualIp;
        const { port } = this.config;
        const own = String(nodeAddress(this.config));
        return this.host.register(
            "virtual-ip",
            { suffix: own, args: [address, own, port], files, undo: { args: [address, `${port}`] } },
            { parent: this, dependsOn: [this.ready, ...after] },
        );
    }

    /** Files for the step that checks, before anything changes, whether the hosts that leave can do so. */
    private departureFiles(pki: Pki): pulumi.Output<DeliveredFile[]> {
        const { plan, access } = this.args;
        const wanted = roster(plan, (name) => access.connection(name).port as number);
        return pulumi
            .all([pki.clusterFile, pki.identities.observerFiles(`${this.args.cluster}-pki-observer`, { parent: this })])
            .apply(([clusterFile, observerFiles]) => [clusterFile, ...observerFiles, wanted]);
    }

    private nginxFile(backEnds: BackEnd[]): DeliveredFile {
        const sorted = [...backEnds].sort((one, other) => one.name.localeCompare(other.name, "en"));
        return {
            path: "/etc/kubeadm-ha/nginx.conf.new",
            mode: "0644",
            content: nginxConfiguration(this.args.host, sorted),
        };
    }
}
