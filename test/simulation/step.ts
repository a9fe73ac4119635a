import { filesIn } from "../../components/hostFiles/delivery";
import { isReady, podsPath, type SimulatedCluster } from "./cluster";
import { until } from "./controlPlane";
import type { Kubelets } from "./kubelets";
import type { Machine } from "./machine";

/** Ends a step as `die` does in hosts/lib/core/say.sh. */
export class StepFailure extends Error {
    constructor(
        reason: string,
        readonly advice = "",
    ) {
        super(reason);
    }
}

export interface World {
    cluster: SimulatedCluster;
    kubelets: Kubelets;
    /** Checks the invariants, and lets the story's trouble begin. @throws StepFailure */
    moment(name: string): Promise<void>;
    /** Comes before a machine loses its place in the cluster, or its data. */
    beforeLoss(machine: Machine, what: string): Promise<void>;
}

/** One step on one machine, with what nodeSteps.ts and loadBalancerSteps.ts share. */
export class Step {
    /** Commands that the machine runs afterwards. */
    readonly shell: string[] = [];
    readonly cluster: SimulatedCluster;

    constructor(
        readonly name: string,
        readonly machine: Machine,
        readonly world: World,
    ) {
        this.cluster = world.cluster;
    }

    get disk() {
        return this.machine.disk;
    }

    receive(stdin: string) {
        for (const { path, content } of filesIn(stdin)) {
            this.disk.files[path] = content;
        }
    }

    /** A variable of a file that a step has received. */
    setting(name: string, file = "/etc/kubeadm-ha/host.conf") {
        return new RegExp(`^${name}='(.*)'$`, "m").exec(this.disk.files[file])?.[1];
    }

    print(line?: string) {
        this.shell.push(line ? `echo '${line}'` : "");
    }

    /** @param progress such as "has drained". Default: the step begins */
    async moment(progress = "") {
        await this.world.moment(`${this.machine.name}: ${this.name} ${progress}`.trim());
        if (!this.machine.isOn) {
            throw new StepFailure("the machine is off");
        }
    }

    needApiServer() {
        if (!this.cluster.serves()) {
            throw new StepFailure("the API server has not been ready for 2 minutes");
        }
    }

    /** Returns undefined if there is no Node. */
    async isCordoned() {
        const node = await this.cluster.node(this.disk.node);
        return node && (node.spec.unschedulable ?? false);
    }

    async needNode() {
        if (!(await this.cluster.node(this.disk.node))) {
            throw new StepFailure(`node ${this.disk.node} cannot be read from the API server`);
        }
    }

    /** drain_node */
    async drain(name = this.disk.node) {
        const { cluster } = this;
        if (!(await cluster.setCordon(name, true))) {
            return;
        }
        await until("the scheduler knows of the cordon", async () => {
            const node = await cluster.node(name);
            return !node?.spec.unschedulable || node.spec.taints?.some(({ key }) => key.endsWith("/unschedulable"));
        });
        const pods = await cluster.list(`${podsPath}?fieldSelector=spec.nodeName=${name}`);
        const askForAll = (method) =>
            Promise.all(pods.map(({ metadata }) => cluster.api.call(method, `${podsPath}/${metadata.name}`)));
        await askForAll("DELETE");
        await this.moment(name === this.disk.node ? "has drained" : `has drained ${name}`);
        if ((await askForAll("GET")).some(Boolean)) {
            throw new StepFailure(`the drain of ${name} has failed; its pods are terminating`);
        }
    }

    /** start_stopped_kubelet */
    async startKubelet() {
        if (this.disk.node && !this.disk.kubeletRuns) {
            this.disk.kubeletRuns = true;
            await this.world.kubelets.register(this.machine);
        }
    }

    /** reopen */
    async uncordonUnless(wasCordoned: boolean) {
        if (!wasCordoned && !this.disk.isDrained && !(await this.cluster.setCordon(this.disk.node, false))) {
            throw new StepFailure("the node could not be uncordoned");
        }
    }

    async waitUntilReady() {
        this.machine.isRestarting = false;
        this.disk.hasNetwork = true;
        const { nodes } = await this.world.kubelets.report();
        if (!isReady(nodes.find(({ metadata }) => metadata.name === this.disk.node))) {
            throw new StepFailure("timed out while waiting until the Node is Ready");
        }
    }

    /** refuse_while_others_are_ill, and refuse_dead_member */
    needOtherMembers() {
        const dead = this.cluster.members.find(
            (name) => name !== this.disk.node && !this.cluster.runningMembers().includes(name),
        );
        if (dead) {
            throw new StepFailure(
                `the etcd member of ${dead} does not answer`,
                `switch ${dead} on, or run 'npx kubeadm-ha repair ${dead}' if it is on; then run the same command again`,
            );
        }
    }

    /** What hosts/lib/node/state.sh finds out about a host. */
    async membership() {
        const { node, role, kubeletRuns } = this.disk;
        if (!node || !this.cluster.serves()) {
            return node ? "unknown" : "none";
        }
        const isAlive = role === "master" ? this.cluster.members.includes(node) : kubeletRuns;
        if (await this.cluster.node(node)) {
            return isAlive || role === "worker" ? "joined" : "half-removed";
        }
        return isAlive ? "unregistered" : "removed";
    }

    /** clear_node */
    async wipe() {
        await this.world.beforeLoss(this.machine, "is wiped");
        this.machine.disk = { image: this.disk.image, files: this.disk.files };
        this.machine.write("var/lib/kubeadm-ha/joined", undefined);
        this.machine.write("etc/kubernetes/admin.conf", undefined);
    }
}
