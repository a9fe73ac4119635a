import { isReady, type SimulatedCluster } from "./cluster";
import { hostsOf, roleOf, type StackFile } from "./edits";
import { isUnschedulable } from "./kubelets";
import type { Machine } from "./machine";

/** The Nodes, and the pods of the application. */
export interface Objects {
    nodes;
    pods;
}

const nodeIn = ({ nodes }: Objects, name: string) => nodes.find(({ metadata }) => metadata.name === name);
const inUse = (hosts) => hosts.filter(({ lost }) => !lost);
const sorted = (names = []) => [...names].sort().join(" ") || "none";
const noReplica = "the application has no replica";
const drainsBackend = "a node is drained while a load balancer forwards an application's port to it";

export function errorIn(output: string) {
    return (/\S+: step \S+ failed.*/.exec(output) ?? /(?<=error: ).*/.exec(output))?.[0].slice(0, 300);
}

/** Checks one run against the invariants. Each fault is a sentence. */
export class RunCheck {
    private readonly faults = new Set<string>();
    private broken: string[] = [];
    /** The hosts that have worked at some moment of this run. */
    private readonly haveWorked = new Set<string>();

    /** The workers whose machines this run has rebuilt, and that have not been Ready since. */
    readonly takenOut = new Set<string>();

    /** The hosts that are new since the last run that has ended with 0, or are not in use when this one begins. */
    private readonly newcomers: string[];

    /** @param reached the stack file of the last run that has ended with 0 */
    constructor(
        private readonly cluster: SimulatedCluster,
        private readonly file: StackFile,
        private readonly reached: StackFile,
        private readonly replicas: number,
        private readonly flags: string[] = [],
    ) {
        const isOld = ({ name, host }) =>
            hostsOf(reached).some((old) => old.name === name) &&
            (cluster.machineOf(name) || cluster.at(host)?.disk.hasVirtualIp);
        this.newcomers = inUse(hostsOf(file)).flatMap((host) => (isOld(host) ? [] : host.name));
    }

    /** @param isUsersDoing then what is broken now is no fault, until it has worked again */
    atEachMoment(objects: Objects, { isUsersDoing = false } = {}) {
        const { cluster, file } = this;
        // Runs with --target do not wait for workloads (docs/nodes.md#applications-during-a-rollout).
        const mayGoDown = this.flags.includes("--target") || this.replicas === 1 || Boolean(file.allowLossOf);
        for (const name of [...this.takenOut].filter((one) => isReady(nodeIn(objects, one)))) {
            this.takenOut.delete(name);
        }
        const out = inUse(file.workers).filter(
            ({ name, drained, paused }) =>
                !drained &&
                !paused &&
                !cluster.machineOf(name)?.disk.isDrained &&
                !this.newcomers.includes(name) &&
                (nodeIn(objects, name)?.spec.unschedulable ||
                    cluster.machineOf(name)?.isRestarting ||
                    this.takenOut.has(name)),
        );
        // No upgrade or reboot can keep the quorum of two members (docs/tested.md, "Known limits").
        const restartsOneOfTwo =
            cluster.members.length === 2 &&
            cluster.runningMembers().length === 1 &&
            cluster.members
                .map((name) => cluster.machineOf(name))
                .some((machine) => machine?.isRestarting && (machine.disk.upgrade || machine.disk.turn));
        const running = (hosts, version) =>
            inUse(hosts).filter(
                ({ name }) => nodeIn(objects, name) && cluster.machineOf(name)?.disk.version === version,
            );
        const { rollBackFrom = file.kubernetesVersion } = file.upgrade ?? {};
        const isMasterBack =
            rollBackFrom !== file.kubernetesVersion && running(file.masters, file.kubernetesVersion).length > 0;
        const newer = isMasterBack ? running(file.workers, rollBackFrom) : [];
        const broken = [
            newer.length > 0 && `a kubelet is newer than an API server: ${sorted(newer.map(({ name }) => name))}`,
            !cluster.hasQuorum() && !restartsOneOfTwo && "etcd has lost its quorum",
            cluster.hasQuorum() && !cluster.serves() && "the endpoint leads to no API server",
            out.length > 1 && `more workers are out than maxUnavailable: ${sorted(out.map(({ name }) => name))}`,
            !objects.pods.some(isReady) && noReplica,
        ].filter(Boolean);
        const excused = isUsersDoing ? broken : [...this.broken, mayGoDown && noReplica];
        this.add(...broken.filter((one) => !excused.includes(one)));
        this.broken = broken;
        for (const { name, host } of hostsOf(file)) {
            if (isReady(nodeIn(objects, name)) || cluster.servingBalancers().includes(cluster.at(host))) {
                this.haveWorked.add(name);
            }
        }
    }

    /** @param moment of a step, such as "w1: maintain" */
    atStep(moment: string) {
        const paused = inUse(this.file.workers).find(({ name, paused }) => paused && moment.startsWith(`${name}: `));
        this.add(
            paused && !/: (machine|repair)/.test(moment) && `the run reaches ${moment}, although that worker is paused`,
        );
        const [, host, step, other] = /^(\w+): (\S+) has drained ?(.*)/.exec(moment) ?? [];
        const drained = other || this.cluster.machines.find(({ name }) => name === host)?.disk.node;
        // With --target, the program does no work of its own. Workers are upgraded while a new port is opened.
        const isExcused = this.flags.includes("--target") || (step === "maintain" && !this.reached.forward);
        const stays = ({ address }) => this.file.loadBalancers.some((one) => one.host === address);
        // The same goes for a new load balancer, which does not have the address.
        const balancers = this.cluster.servingBalancers().slice(0, step === "maintain" ? 1 : undefined);
        const isBackend = balancers.some((one) => stays(one) && one.forwardsTo(drained));
        this.add(Boolean(this.file.forward) && isBackend && !isExcused && drainsBackend);
    }

    /** @param what "leaves", "is wiped", "is rebuilt" or "is deleted" */
    beforeLoss(machine: Machine, what: string, objects: Objects) {
        const { cluster, file } = this;
        const { disk } = machine;
        const name = disk.node ?? machine.name;
        const isMember = cluster.members.includes(name);
        const isInCluster = disk.hasVirtualIp || isMember || (disk.role === "worker" && nodeIn(objects, name));
        const entry = hostsOf(file).find((one) => one.name === name);
        if (disk.isLost || (entry && what === "is rebuilt" && !isMember)) {
            return;
        }
        if (entry && (isInCluster || (disk.node && !entry.reset))) {
            return this.add(`${name} ${what}, although the stack file has it`);
        }
        if (!isInCluster && !(disk.node && what === "leaves")) {
            return;
        }
        const successors = this.newcomers.filter((one) => roleOf(one) === roleOf(name));
        const unproven = successors.find((one) => !this.haveWorked.has(one));
        const forwards = ({ isOn, disk }) => isOn && disk.hasVirtualIp && disk.backends.includes(machine.address);
        const stays = ({ address }) => file.loadBalancers.some(({ host }) => host === address);
        const balancers = isMember ? cluster.machines.filter(forwards) : [];
        this.add(
            what !== "leaves" && `${name} ${what} before it has left the cluster`,
            unproven && `${name} ${what} before the new host ${unproven} works`,
            disk.role === "worker" &&
                successors.length > 0 &&
                objects.pods.some(isUnschedulable) &&
                `${name} ${what} before the application runs on its successors`,
            ...balancers.map(
                (one) => `${name} ${what} while a ${stays(one) ? "" : "removed "}load balancer forwards to it`,
            ),
        );
    }

    /** For a run that has failed while a host was off from the start. */
    afterRefusal(output: string, moments: string[]) {
        const step = moments.find((moment) => /^\w+: (?!machine)/.test(moment));
        this.add(
            output.includes("dial tcp") && `the run needs a host that is off, but begins${step ? ` with ${step}` : ""}`,
        );
    }

    /** For a run that has ended with 0, while its trouble lasts. @param changed the nodes that it has joined or restarted */
    afterSuccess(objects: Objects, changed: Set<string>) {
        const unready = inUse([...this.file.masters, ...this.file.workers]).filter(
            ({ name }) => changed.has(name) && !isReady(nodeIn(objects, name)),
        );
        this.add(...unready.map(({ name }) => `the run ends with 0, but ${name}, which it has changed, is not Ready`));
    }

    /** For a run that has ended with 0, after its trouble has ended. */
    compareWithFile(objects: Objects, configMaps: object[]) {
        const { cluster, file } = this;
        const compare = (what, found, wanted) =>
            this.add(`${found}` !== `${wanted}` && `the run ends with 0, but ${what} is ${found}, not ${wanted}`);
        const names = (hosts) => sorted(inUse(hosts).map(({ name }) => name));
        const hosts = inUse([...file.masters, ...file.workers]);
        compare("the list of Nodes", sorted(objects.nodes.map(({ metadata }) => metadata.name)), names(hosts));
        compare("the list of etcd members", sorted(cluster.members), names(file.masters));
        compare("the add-on", configMaps.length > 0 ? "installed" : "absent", file.addons ? "installed" : "absent");
        for (const { name, drained, taints = [] } of hosts.filter(
            ({ name, paused }) => !paused && nodeIn(objects, name),
        )) {
            const node = nodeIn(objects, name);
            const own = node.spec.taints?.filter(({ key }) => !key.includes("kubernetes.io"));
            const isMarked = (keys) => keys.includes("node-role.kubernetes.io/control-plane");
            const marks = [Object.keys(node.metadata.labels), node.spec.taints?.map(({ key }) => key) ?? []];
            compare(`the role of ${name}`, marks.map(isMarked), Array(2).fill(roleOf(name) === "masters"));
            compare(name, isReady(node) ? "Ready" : "NotReady", "Ready");
            compare(name, node.spec.unschedulable ? "cordoned" : "schedulable", drained ? "cordoned" : "schedulable");
            compare(
                `the mark of a cordon on ${name}`,
                node.metadata.annotations?.["kubeadm-ha/cordoned"] ?? false,
                false,
            );
            compare(`the version of ${name}`, node.status.nodeInfo.kubeletVersion, `v${file.kubernetesVersion}`);
            compare(
                `maxPods of ${name}`,
                node.status.allocatable.pods,
                file.kubeadm?.kubeletConfiguration.maxPods ?? 110,
            );
            compare(`the taint of ${name}`, sorted(own?.map(({ key }) => key)), sorted(taints.map(({ key }) => key)));
        }
        const backends = sorted(inUse(file.masters).map(({ host }) => host));
        for (const { name, host } of inUse(file.loadBalancers)) {
            const peers = inUse(file.loadBalancers).flatMap((other) => (other.host === host ? [] : other.host));
            // A lost one stays a peer, because it may return.
            const accepted = cluster.at(host)?.disk.peers?.filter((peer) => peers.includes(peer));
            compare(`the list of peers of ${name}`, sorted(accepted), sorted(peers));
            compare(`the list of backends of ${name}`, sorted(cluster.at(host)?.disk.backends), backends);
            const balancer = cluster.at(host);
            const workers = file.forward ? inUse(file.workers) : [];
            const forwarded = balancer?.disk.forwarded?.map((node) => node.name);
            compare(`the list of nodes behind the port of ${name}`, sorted(forwarded), names(workers));
            compare(
                `the list of active nodes behind the port of ${name}`,
                sorted(forwarded?.filter((node) => balancer.forwardsTo(node))),
                names(workers.filter(({ drained }) => !drained)),
            );
        }
        const serving = sorted(cluster.servingBalancers().map(({ name }) => name));
        compare("the list of load balancers", serving, names(file.loadBalancers));
        const generation = file.maintenance?.generation ?? 0;
        for (const { name, host } of inUse(hostsOf(file)).filter(({ paused }) => !paused)) {
            const { lastRound = "0", turn, upgrade } = cluster.at(host)?.disk ?? {};
            const last = Number.parseInt(lastRound, 10);
            compare(`the work on ${name}`, turn || upgrade ? "unfinished" : "finished", "finished");
            compare(`the patch round of ${name}`, Math.min(last, generation), generation);
        }
        if (inUse(file.workers).some(({ drained, paused }) => !drained && !paused)) {
            compare("the number of replicas", objects.pods.filter(isReady).length, this.replicas);
        }
    }

    nextPreview({ hasSucceeded, output }) {
        const planned = new Set([...output.matchAll(/^ *[-+~]+ +\S+ (\S+) /gm)].map(([, name]) => name));
        this.add(
            !hasSucceeded && `the next preview is not empty: ${planned.size > 0 ? sorted(planned) : errorIn(output)}`,
        );
    }

    add(...faults: (string | false)[]) {
        for (const fault of faults.filter(Boolean)) {
            this.faults.add(fault);
        }
    }

    /** @param output of the run */
    result(output: string) {
        this.add(output.includes("PRIVATE KEY") && "the output has a private key");
        const hasSaid = output.includes("was not told which nodes");
        return [...this.faults].filter((fault) => !(hasSaid && fault === drainsBackend));
    }
}
