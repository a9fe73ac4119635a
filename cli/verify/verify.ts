import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { type HostAnswer, parseAnswer } from "../../components/hostReport/hostAnswer";
import { type PodNetwork, podNetworkOf } from "../../components/hostReport/podNetwork";
import { lastLine } from "../../components/ssh/lastLine";
import { hostsAtOnce } from "../../components/ssh/loginLimits";
import type { ClusterPlan } from "../../config/clusterPlan";
import { familyOf } from "../../config/schema/families";
import { type Listing, listingOf, type TestPod } from "./listing";
import { Masters } from "./masters";
import { backEndsOf, objectsOf, port, serviceName } from "./objects";
import { deniedProbesOf, promisesEnforcement } from "./policies";
import { type PlannedProbe, type ProbeResult, probesOf, resultsOf } from "./probes";
import type { RunScript } from "./scripts";

export interface Verification {
    nodes: NodeResult[];
    /** Undefined if the API server has not listed its workloads. */
    podNetwork?: PodNetwork;
}

export interface NodeResult {
    name: string;
    /** Why nothing was tried from this node. */
    untested?: {
        why: "paused" | "not joined" | "not configured" | "not ready" | "pod unseen" | "no pod" | "no probe";
        detail?: string;
    };
    /** MTU of the interface with the node's address. */
    mtu?: number;
    probes: ProbeResult[];
}

export interface VerifyOptions {
    /** Seconds for which a Node may become Ready, and a probe is repeated. */
    patience: number;
    run: RunScript;
    say(words: string): void;
    /** Ends the run early. Its objects are removed first. */
    signal: AbortSignal;
}

/** Seconds that a pod may need to start, in addition to the patience. */
const podStart = 30;

/** One run: starts a pod on each node, probes the network from it, and removes it. */
export class Verifier {
    private readonly id = randomBytes(4).toString("hex");
    private readonly results: Map<string, NodeResult>;
    private readonly masters: Masters;

    constructor(
        private readonly plan: ClusterPlan,
        private readonly options: VerifyOptions,
    ) {
        this.results = new Map([...plan.masters, ...plan.workers].map(({ name }) => [name, { name, probes: [] }]));
        const names = plan.masters.map(({ name }) => name);
        this.masters = new Masters(names, this.id, options.run, options.patience + podStart + this.results.size);
    }

    /** @throws Error if the API cannot be used, if another run interferes, or if the run is ended early */
    async verify(): Promise<Verification> {
        const before = await this.unlessEnded(this.whenReady());
        const nodes = this.usableNodes(before);
        const hasDns = this.networkOf(before)?.dns.state !== "not used";
        if (nodes.length > 0) {
            await this.withPods(nodes, async () => {
                const listing = await this.started(nodes);
                const listening = await this.listen(listing.pods);
                if (listening.length > 0) {
                    const denied = await this.probe(listening, listing, hasDns);
                    if (promisesEnforcement(this.plan, before, this.networkOf(before))) {
                        await this.probePolicy(listening, denied);
                    }
                    this.excuseService(nodes);
                }
            });
        }
        const results = [...this.results.values()];
        const isWell = results.every(
            ({ untested, probes }) => !untested && probes.every(({ result }) => result === "ok"),
        );
        // The cause of a failure is in the present state: pods that were starting may run by now.
        const after = isWell ? before : await this.unlessEnded(this.look());
        return { nodes: results, podNetwork: this.networkOf(after) };
    }

    private async look(): Promise<HostAnswer> {
        return parseAnswer(await this.masters.do("look"));
    }

    private networkOf(answer: HostAnswer): PodNetwork | undefined {
        return answer.facts["pod-network"] === "read" ? podNetworkOf(this.plan, answer, Date.now()) : undefined;
    }

    private isPaused(name: string): boolean {
        return this.plan.workers.some((worker) => worker.name === name && worker.paused);
    }

    /** A node that has just joined needs a moment. */
    private async whenReady(): Promise<HostAnswer> {
        const { patience, say, signal } = this.options;
        const end = Date.now() + patience * 1000;
        for (let isFirst = true; ; isFirst = false) {
            const answer = await this.look();
            const late = answer.nodes.filter(
                ({ name, conditions }) =>
                    this.results.has(name) && !this.isPaused(name) && !conditions.includes("Ready"),
            );
            if (late.length === 0 || Date.now() >= end) {
                return answer;
            }
            if (isFirst) {
                say(
                    `Waits up to ${patience} s for Nodes that are not Ready: ${late.map(({ name }) => name).join(", ")}`,
                );
            }
            await sleep(2000, undefined, { signal });
        }
    }

    /** Returns the nodes that get a pod, and records why the others do not. */
    private usableNodes({ nodes }: HostAnswer): string[] {
        const inCluster = new Map(nodes.map((node) => [node.name, node]));
        for (const name of new Set([...this.results.keys(), ...inCluster.keys()])) {
            const node = inCluster.get(name);
            if (!this.results.has(name)) {
                this.skip(name, "not configured");
            } else if (!node?.conditions.includes("Ready")) {
                this.skip(name, this.isPaused(name) ? "paused" : node ? "not ready" : "not joined");
            }
        }
        return [...this.results.values()].filter(({ untested }) => !untested).map(({ name }) => name);
    }

    private async withPods(nodes: string[], work: () => Promise<void>): Promise<void> {
        const { patience, say } = this.options;
        const lifetime = 300 + nodes.length + (2 * Math.ceil(nodes.length / hostsAtOnce) + 1) * (patience + podStart);
        const { service, others } = objectsOf(
            this.id,
            nodes,
            this.plan.network.podSubnet.split(",").map(familyOf),
            lifetime,
        );
        say(`Starts a test pod on ${nodes.length === 1 ? nodes[0] : `each of ${nodes.length} nodes`} …`);
        try {
            // Not ended early: objects that arrive after the removal would stay.
            await this.masters.do("create", { SERVICE: JSON.stringify(service), OBJECTS: JSON.stringify(others) });
            this.options.signal.throwIfAborted();
            await this.unlessEnded(work());
        } catch (error) {
            await this.masters.do("remove").catch(({ message }: Error) => say(message));
            throw error;
        }
        if (lastLine(await this.masters.do("remove")) === "replaced") {
            throw new Error(replaced);
        }
    }

    /** Waits for the pods, and returns those that have an address. */
    private async started(nodes: string[]): Promise<Listing> {
        const seconds = this.options.patience + podStart;
        const { pods, services } = listingOf(await this.masters.do("list", { WAIT: String(seconds) }));
        if (!services[serviceName(this.id)]) {
            throw new Error(replaced);
        }
        const byNode = new Map(pods.map((pod) => [pod.node, pod]));
        const started = nodes.flatMap((name) => {
            const pod = byNode.get(name);
            if (pod?.addresses.length) {
                return [pod];
            }
            if (pod && !pod.obstacle && !pod.hostAddress) {
                this.skip(name, "pod unseen", `${seconds} s`);
            } else {
                this.skip(
                    name,
                    "no pod",
                    pod ? (pod.obstacle ?? `it has no address after ${seconds} s`) : "it was deleted",
                );
            }
            return [];
        });
        return { pods: started, services };
    }

    /** Returns the pods that answer from now on. All do before the first probe, because not all hosts are reached at once. */
    private async listen(pods: TestPod[]): Promise<TestPod[]> {
        const answers = await this.inPods(pods, 0, ({ addresses, hostAddress }) => ({
            ACTION: "listen",
            ADDRESSES: addresses.join(" "),
            HOST_ADDRESS: hostAddress,
        }));
        for (const [name, stdout] of answers) {
            this.results.set(name, { name, mtu: Number(lastLine(stdout)) || undefined, probes: [] });
        }
        return pods.filter(({ node }) => answers.has(node));
    }

    /**
     * Returns the probes that a policy must stop, by node.
     * @param hasDns if not, DNS gets one attempt, and counts only if some other server answers
     */
    private async probe(pods: TestPod[], { services }: Listing, hasDns: boolean): Promise<Map<string, PlannedProbe[]>> {
        const { patience, say } = this.options;
        const own = serviceName(this.id);
        const planned = probesOf(pods, {
            service: services[own],
            apiServer: services.kubernetes,
            name: `${own}.kube-system.svc.${this.plan.network.dnsDomain}`,
            patience,
            dnsPatience: hasDns ? patience : 0,
        });
        say("Probes the network from the pods …");
        const answers = await this.inPods(pods, patience, (_, index) => ({
            ACTION: "probe",
            PROBES: planned[index].map(({ line }) => line).join("\n"),
        }));
        const denied = new Map<string, PlannedProbe[]>();
        for (const [index, { node }] of pods.entries()) {
            const stdout = answers.get(node);
            const probes = stdout === undefined ? [] : resultsOf(planned[index], stdout);
            (this.results.get(node) as NodeResult).probes = probes.filter(
                ({ kind, result }) => hasDns || kind !== "dns" || result === "ok",
            );
            denied.set(node, deniedProbesOf(planned[index], probes, patience));
        }
        return denied;
    }

    private async probePolicy(pods: TestPod[], denied: Map<string, PlannedProbe[]>): Promise<void> {
        const { patience, say } = this.options;
        const probesOn = (node: string): PlannedProbe[] => denied.get(node) ?? [];
        const { allowing } = parseAnswer(await this.masters.do("deny", { POLICY: serviceName(this.id) })).facts;
        say("Probes whether a NetworkPolicy stops the pods …");
        const tested = pods.filter(({ node }) => probesOn(node).length > 0);
        const answers = await this.inPods(tested, patience, ({ node }) => ({
            ACTION: "probe",
            PROBES: probesOn(node)
                .map(({ line }) => line)
                .join("\n"),
        }));
        for (const [node, stdout] of answers) {
            const results = resultsOf(probesOn(node), stdout);
            if (allowing && results.some(({ result }) => result !== "ok")) {
                say(
                    `${node}: enforcement is not tested, because the policy kube-system/${allowing} may allow the probe.`,
                );
            } else {
                this.results.get(node)?.probes.push(...results);
            }
        }
    }

    /** A node is not at fault for the Service if the few back ends on other nodes are all broken. Those are reported. */
    private excuseService(nodes: string[]): void {
        const backEnds = backEndsOf(nodes);
        if (backEnds.length === nodes.length) {
            return;
        }
        const working = backEnds.filter((name) =>
            this.results.get(name)?.probes.some(({ kind, result }) => kind === "pod" && result !== "failed"),
        );
        for (const node of this.results.values()) {
            if (working.every((name) => name === node.name)) {
                node.probes = node.probes.filter(({ kind, result }) => kind !== "service" || result === "ok");
            }
        }
    }

    /** Runs hosts/verify/pod.sh. Returns its output by node, and records where it has failed. */
    private async inPods(
        pods: TestPod[],
        seconds: number,
        settingsOf: (pod: TestPod, index: number) => Record<string, string>,
    ): Promise<Map<string, string>> {
        this.options.signal.throwIfAborted();
        const jobs = pods.map((pod, index) => ({
            host: pod.node,
            settings: { NODE_NAME: pod.node, POD_UID: pod.uid, PORT: String(port), ...settingsOf(pod, index) },
        }));
        const answers = new Map<string, string>();
        for (const [index, outcome] of (await this.options.run("pod", jobs, seconds)).entries()) {
            if ("failed" in outcome) {
                this.skip(jobs[index].host, "no probe", outcome.failed);
            } else {
                answers.set(jobs[index].host, outcome.stdout);
            }
        }
        return answers;
    }

    private skip(name: string, why: NonNullable<NodeResult["untested"]>["why"], detail?: string): void {
        this.results.set(name, { name, untested: { why, ...(detail && { detail }) }, probes: [] });
    }

    private unlessEnded<T>(work: Promise<T>): Promise<T> {
        const { signal } = this.options;
        const ended = signal.aborted ? Promise.resolve() : once(signal, "abort");
        return Promise.race([work, ended.then(() => Promise.reject<T>(signal.reason))]);
    }
}

const replaced = "The test pods were removed before the end, probably by another run of this command. Run it again.";
