import * as fs from "node:fs";
import { join } from "node:path";
import { writeChartWithData } from "../support/addonReleases";
import { isReady, podsPath } from "./cluster";
import { edits, savedFile } from "./edits";
import type { Simulation } from "./simulation";

/** The smallest cluster in which an application can stay up. It has no setting that asks for safety. */
export const firstFile = {
    ...savedFile,
    loadBalancers: savedFile.loadBalancers.slice(0, 1),
    masters: [{ ...savedFile.masters[0], isDisposable: true }],
};

interface Refusal {
    /** Edits the stack file, and makes the cluster what the case needs. */
    prepare?(file, simulation: Simulation): unknown;
    command?: "destroy";
    says: RegExp;
    /** Only for programs that make their machines. */
    needsMachines?: boolean;
    /** A slow case whose guard has cheaper tests without the plugin. It is tried only in the component behind the plugin. */
    isOnlyBehindPlugin?: boolean;
    /** What must hold afterwards, beside the hosts and one ready replica. */
    holds?(simulation: Simulation, moments: string[]): boolean | Promise<boolean>;
}

const claimPath = "/api/v1/namespaces/default/persistentvolumeclaims/orders";
const volumesPath = "/api/v1/persistentvolumes";
const stateFile = ({ folder }) => join(folder, "state/.pulumi/stacks/kubeadm-ha/stories.json");
const reachesNoHost = (_, moments: string[]) => !moments.some((moment) => moment.includes(": "));

const shop = (claim) => [{ name: "shop", chart: "./shop", namespace: "default", values: { claim, password: "any" } }];

async function installShop(file, simulation: Simulation) {
    writeChartWithData(join(simulation.stack.folder, "shop"));
    // An earlier case has left its release, which the saved state lacks.
    await simulation.cluster.api.call("DELETE", "/api/v1/namespaces/default/secrets?labelSelector=owner=helm");
    // The simulation has no controller that binds claims, and Helm would wait for one.
    const binding = setInterval(
        () => simulation.cluster.api.call("PATCH", `${claimPath}/status`, { status: { phase: "Bound" } }),
        500,
    );
    const { hasSucceeded, output } = await simulation.pulumi({ ...file, addons: shop("orders") }, "up");
    clearInterval(binding);
    if (!hasSucceeded) {
        throw new Error(`The chart cannot be installed:\n${output}`);
    }
}

async function keepsClaim({ cluster }: Simulation) {
    const claim = await cluster.api.call("GET", claimPath);
    return claim !== undefined && !claim.metadata.deletionTimestamp;
}

export const refusals: Record<string, Refusal> = {
    "a destroy": { command: "destroy", says: /would delete a protected cluster/ },
    "a run that cannot read the state": {
        prepare(file, { stack }) {
            edits["removes w2"](file);
            // The engine has read the state before it starts the program.
            const script = join(stack.folder, "damageState.js");
            fs.writeFileSync(script, `require("node:fs").writeFileSync(${JSON.stringify(stateFile(stack))}, "{");`);
            stack.variables.NODE_OPTIONS += ` --require "${script}"`;
        },
        says: /The state cannot be read/,
        holds: reachesNoHost,
    },
    "a new cluster of a version that cannot encrypt Secrets": {
        prepare(file, { stack }) {
            const state = JSON.parse(fs.readFileSync(stateFile(stack), "utf8"));
            const { latest } = state.checkpoint;
            // The machines stay, because creating them again would wipe them.
            latest.resources = latest.resources.filter(({ urn }) => !/:index:(Kubeadm)?Cluster\b/.test(urn));
            latest.resources.find(({ type }) => type === "pulumi:pulumi:Stack").outputs = {};
            fs.writeFileSync(stateFile(stack), JSON.stringify(state));
            file.kubernetesVersion = "1.33.4";
        },
        says: /encryption: false/,
        holds: reachesNoHost,
    },
    "a new image for the master's machine": {
        needsMachines: true,
        prepare: (file) => Object.assign(file.masters[0], { image: "second" }),
        says: /would delete the machine of m1/,
    },
    "a host whose sudo logs input": {
        prepare(file, { cluster }) {
            const machine = cluster.machineOf("w2");
            machine.write("etc/passwd", `${machine.read("etc/passwd")}deploy:*:0:0::/root:/bin/sh\n`);
            // Source: sudo, src/exec_nopty.c. With log_input, the command gets a new pipe, and all that passes it is logged.
            machine.write("local/bin/sudo", '#!/bin/sh\nshift; tee -a /var/log/sudo-input | "$@"\n');
            fs.chmodSync(join(machine.root, "local/bin/sudo"), 0o755);
            file.workers[1].ssh = { user: "deploy" };
            edits["sets maxPods"](file);
        },
        says: /sudo logs its input/,
        holds: ({ cluster }) => cluster.machineOf("w2").read("var/log/sudo-input") === "",
    },
    "the removal of the last workers of an application": {
        prepare: (file) => Object.assign(file, { workers: [] }),
        says: /allowLossOf/,
    },
    "a rollout after which a replica does not return": {
        isOnlyBehindPlugin: true,
        prepare(file, { kubelets }) {
            kubelets.trouble.isFull = true;
            edits["starts a patch round"](file);
        },
        says: /After evicting pods from w\d, the run has waited \d+ s in vain/,
    },
    "the eviction of the last ready replica": {
        isOnlyBehindPlugin: true,
        async prepare(file, { kubelets }) {
            kubelets.trouble.isFull = true;
            const { pods } = await kubelets.report();
            await kubelets.remove(pods[0]);
            await kubelets.settle();
            edits["upgrades Kubernetes"](file);
        },
        says: /w\d is not drained, because it has the last ready replica/,
    },
    "a chart's upgrade that would delete a claim": {
        isOnlyBehindPlugin: true,
        async prepare(file, simulation) {
            await installShop(file, simulation);
            file.addons = shop("renamed");
        },
        says: /Upgrading the chart shop .* would delete the \w+ default\/orders/,
        holds: keepsClaim,
    },
    "the removal of a chart with a claim": {
        isOnlyBehindPlugin: true,
        prepare: installShop,
        says: /Uninstalling the chart shop .* would delete the \w+ default\/orders/,
        holds: keepsClaim,
    },
    // The last, because the volume stays.
    "the removal of a node with a local volume": {
        isOnlyBehindPlugin: true,
        async prepare(file, { cluster }) {
            const onNode = { key: "kubernetes.io/hostname", operator: "In", values: ["w2"] };
            await cluster.api.call("POST", volumesPath, {
                metadata: { name: "data" },
                spec: {
                    accessModes: ["ReadWriteOnce"],
                    capacity: { storage: "1Gi" },
                    local: { path: "/data" },
                    claimRef: { namespace: "shop", name: "data" },
                    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
                },
            });
            await cluster.api.call("PATCH", `${volumesPath}/data/status`, { status: { phase: "Bound" } });
            edits["removes w2"](file);
        },
        says: /With w2, the cluster loses the local volume data of the claim shop\/data.*allowLossOf: \[w2\]/s,
    },
};

/** Tries a case on the saved cluster. */
export async function tryRefusal({ prepare, command, holds }: Refusal, simulation: Simulation) {
    const { cluster, stack, kubelets } = simulation;
    const variables = { ...stack.variables };
    kubelets.trouble = {};
    await simulation.restore();
    const file = structuredClone(firstFile);
    await prepare?.(file, simulation);
    const { hasSucceeded, output, moments } = await simulation.pulumi(file, command ?? "up");
    stack.variables = variables;
    return {
        hasSucceeded,
        output,
        joined: cluster.machines.flatMap(({ disk }) => disk.node ?? []).sort(),
        isServing: (await cluster.list(podsPath)).some(isReady),
        holds: (await holds?.(simulation, moments)) ?? true,
    };
}
