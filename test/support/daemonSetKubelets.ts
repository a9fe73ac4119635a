import { request } from "node:https";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * Stands in for the scheduler and the kubelets of a DaemonSet's pods in the namespace "net". A container reads its ConfigMap when it
 * starts, and crashes if that or its arguments have the word "bad". It has no readiness probe, so it is ready until then.
 * Source: Kubernetes 1.37, pkg/kubelet/kubelet_pods.go (convertToAPIContainerStatuses), pkg/kubelet/prober/prober_manager.go
 */
export class DaemonSetKubelets {
    /** The nodes on which a pod has crashed. */
    readonly crashedOn = new Set<string>();
    /** Whether new pods stay Pending, as without a sandbox. */
    isStalled = false;
    private readonly off = new Set<string>();
    private readonly crashing = new Set<string>();
    private isStopped = false;
    private running?: Promise<void>;

    constructor(private readonly server: { url: string; ca: string; token: string }) {}

    async start(nodes: string[]): Promise<void> {
        for (const name of nodes) {
            await this.ask("POST", "nodes", {
                metadata: { name },
                status: { conditions: [{ type: "Ready", status: "True" }] },
            });
        }
        this.running = (async () => {
            for (; !this.isStopped; await sleep(200)) {
                for (const pod of (await this.ask("GET", "namespaces/net/pods")).items) {
                    await this.sync(pod);
                }
            }
        })();
    }

    async switchOff(node: string): Promise<void> {
        this.off.add(node);
        await this.ask("PATCH", `nodes/${node}/status`, {
            status: { conditions: [{ type: "Ready", status: "Unknown" }] },
        });
    }

    async stop(): Promise<void> {
        this.isStopped = true;
        await this.running;
    }

    private async sync({ metadata, spec, status }): Promise<void> {
        const path = `namespaces/net/pods/${metadata.name}`;
        const report = (ready: boolean, container: object) =>
            this.ask("PATCH", `${path}/status`, {
                status: {
                    phase: "Running",
                    conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
                    containerStatuses: [{ name: "agent", image: "agent", imageID: "", ready, ...container }],
                },
            });
        if (!spec.nodeName) {
            const [term] = spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms;
            const target = { name: term.matchFields[0].values[0] };
            await this.ask("POST", `${path}/binding`, { metadata: { name: metadata.name }, target });
        } else if (this.off.has(spec.nodeName)) {
            return;
        } else if (metadata.deletionTimestamp) {
            await this.ask("DELETE", `${path}?gracePeriodSeconds=0`);
        } else if (status.phase === "Pending" && !this.isStalled) {
            const { data } = await this.ask("GET", "namespaces/net/configmaps/settings");
            if (JSON.stringify([data, spec.containers[0].args]).includes("bad")) {
                this.crashing.add(path);
            }
            await report(true, { restartCount: 0, state: { running: {} } });
        } else if (this.crashing.delete(path)) {
            this.crashedOn.add(spec.nodeName);
            await report(false, { restartCount: 2, state: { terminated: { exitCode: 1, reason: "Error" } } });
        }
    }

    // biome-ignore lint/suspicious/noExplicitAny: objects are of any shape
    private ask(method: string, path: string, body?: object): Promise<any> {
        const { url, ca, token } = this.server;
        const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
        const headers = { authorization: `Bearer ${token}`, "content-type": type };
        return new Promise((resolve, reject) => {
            request(`${url}/api/v1/${path}`, { method, ca, headers }, (response) => resolve(json(response)))
                .on("error", reject)
                .end(body && JSON.stringify(body));
        });
    }
}
