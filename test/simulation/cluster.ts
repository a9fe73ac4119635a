import { rmSync } from "node:fs";
import { join } from "node:path";
import { ControlPlane } from "./controlPlane";
import { type Disk, Machine } from "./machine";

export const nodesPath = "/api/v1/nodes";
export const podsPath = "/api/v1/namespaces/shop/pods";
export const configMapsPath = "/api/v1/namespaces/shop/configmaps";

export const isReady = (object) =>
    object?.status.conditions?.some(({ type, status }) => type === "Ready" && status === "True") &&
    !object.metadata.deletionTimestamp;

export const quorumOf = (members: number) => Math.floor(members / 2) + 1;

/** The machines, and what they add up to: an etcd and an endpoint. */
export class SimulatedCluster {
    machines: Machine[] = [];
    /** etcd's list of members. */
    members: string[] = [];
    /** Of the ConfigMap kubelet-config, which masters write and all nodes read. */
    maxPods: string;
    readonly api: ControlPlane;

    constructor(readonly folder: string) {
        this.api = new ControlPlane(join(folder, "control-plane"));
    }

    /** Does not switch it on. */
    addMachine(name: string, address: string, disk: Disk) {
        const machine = new Machine(
            name,
            address,
            join(this.folder, "disks", address),
            join(this.folder, "keys"),
            disk,
        );
        this.machines.push(machine);
        return machine;
    }

    async removeMachine(machine: Machine) {
        this.machines = this.machines.filter((other) => other !== machine);
        await machine.switchOff();
        rmSync(machine.root, { recursive: true, force: true });
    }

    at(address: string) {
        return this.machines.find((machine) => machine.address === address);
    }

    machineOf(node: string) {
        return this.machines.find(({ disk }) => disk.node === node);
    }

    runningMembers() {
        return this.members.filter((name) => this.machineOf(name)?.runs && !this.machineOf(name).disk.isMemberDamaged);
    }

    hasQuorum() {
        return this.runningMembers().length >= quorumOf(this.members.length);
    }

    /** Whether this master's API server answers /readyz. */
    isReadyMaster(name: string) {
        return this.hasQuorum() && this.runningMembers().includes(name);
    }

    /** The load balancers that can have the virtual IP address, and lead to an API server. */
    servingBalancers() {
        const isReadyBackend = (address) => this.isReadyMaster(this.at(address)?.disk.node);
        return this.machines.filter(
            ({ runs, disk }) => runs && disk.hasVirtualIp && disk.backends?.some(isReadyBackend),
        );
    }

    serves() {
        return this.servingBalancers().length > 0;
    }

    node(name: string) {
        return this.api.call("GET", `${nodesPath}/${name}`);
    }

    async list(path: string) {
        return (await this.api.call("GET", path)).items;
    }

    setCordon(name: string, unschedulable: boolean) {
        return this.api.call("PATCH", `${nodesPath}/${name}`, { spec: { unschedulable } });
    }

    deleteNode(name: string) {
        return this.api.call("DELETE", `${nodesPath}/${name}`);
    }
}
