import { setTimeout as sleep } from "node:timers/promises";
import { quorumOf } from "./cluster";
import { type Step, StepFailure } from "./step";

// What the scripts of the same names in hosts/steps do to Nodes and etcd's members, and when they refuse.

const rejoin = "set 'reset: true' on it: 'pulumi up' then wipes it, and it joins again";
const certificatesEnd = "2099-01-01T00:00:00Z";
const isNewer = (one: string, other: string) => one.localeCompare(other, "en", { numeric: true }) > 0;

function configuredMaxPods({ disk }: Step) {
    return /maxPods: (\d+)/.exec(disk.files["/etc/kubeadm-ha/kubeadm.yaml"])?.[1] ?? "110";
}

async function enter(step: Step, generation?: string) {
    const { cluster, disk, machine } = step;
    const [node, role, version] = ["NODE_NAME", "ROLE", "KUBERNETES_VERSION"].map((name) => step.setting(name));
    const lastRound = generation && `${generation} joined`;
    Object.assign(disk, { node, role, version, maxPods: cluster.maxPods, kubeletRuns: true, lastRound });
    if (role === "master") {
        cluster.members.push(node);
        machine.write("etc/kubernetes/admin.conf", cluster.api.kubeconfig());
    }
    machine.write("var/lib/kubeadm-ha/joined", node);
    await step.world.kubelets.register(machine);
}

/** create_missing_node */
async function registerAgain(step: Step) {
    if (step.disk.role === "worker" && (await step.membership()) === "unregistered") {
        await step.world.kubelets.register(step.machine);
        await step.cluster.setCordon(step.disk.node, step.disk.isDrained ?? false);
    }
}

const newestOf = ({ disk }: Step) =>
    isNewer(disk.upgrade?.to ?? "", disk.version ?? "") ? disk.upgrade.to : disk.version;

/** another_master_is_older */
const isOnMaster = ({ cluster }: Step, version: string) =>
    cluster.members.some((name) => cluster.machineOf(name)?.disk.version === version);

/** refuse_unsupported_upgrade, unless can_go_back */
function refuseWayBack(step: Step, version: string, rollBackFrom?: string) {
    const { disk } = step;
    const newest = newestOf(step);
    const isAllowed = newest === rollBackFrom || (disk.role === "master" && isOnMaster(step, version));
    if (disk.node && isNewer(newest, version) && !isAllowed) {
        throw new StepFailure(`this node has begun to run Kubernetes ${newest}`, `set kubernetesVersion to ${newest}`);
    }
}

/** require_begun_rollback, and refuse_newer_clients */
async function needRollback(step: Step, version: string) {
    const { disk, cluster } = step;
    if (disk.role !== "master" || !isNewer(disk.version, version) || isOnMaster(step, version)) {
        return;
    }
    if (!disk.beginsRollback) {
        throw new StepFailure("the rollback has not been rehearsed", `set kubernetesVersion to ${disk.version}`);
    }
    for (const worker of cluster.machines.filter((one) => one.disk.role === "worker")) {
        if (worker.disk.version === disk.version && (await cluster.node(worker.disk.node))) {
            throw new StepFailure(`${worker.name} still runs ${disk.version}`, "run 'pulumi up' without --target");
        }
    }
}

async function upgrade(step: Step, version: string) {
    const { disk } = step;
    const isTakenBack = disk.upgrade?.to !== version && disk.version === version;
    await step.needNode();
    disk.upgrade = { to: version, wasCordoned: disk.upgrade?.wasCordoned ?? (await step.isCordoned()) };
    if (!isTakenBack) {
        if (disk.role === "master") {
            await step.waitUntilReady();
            step.needOtherMembers();
        }
        await needRollback(step, version);
        await step.drain();
        if (disk.role === "master") {
            step.needOtherMembers();
        }
        await restart(step, { version });
    }
    await step.uncordonUnless(disk.upgrade.wasCordoned);
    Object.assign(disk, { upgrade: undefined, beginsRollback: false });
}

/** Pods outlive a restart of kubelet. An upgrade also restarts a master's control plane. */
async function restart(step: Step, changes: object) {
    step.machine.isRestarting = step.disk.role === "master" && "version" in changes;
    Object.assign(step.disk, changes);
    await sleep(500); // so a step that runs at the same time finds this node out of service
    await step.moment("restarts").finally(() => Object.assign(step.machine, { isRestarting: false }));
    await step.waitUntilReady();
}

/** require_quorum_without */
function needQuorumWithout({ cluster }: Step, name: string) {
    const others = (names: string[]) => names.filter((other) => other !== name).length;
    if (cluster.members.includes(name) && others(cluster.runningMembers()) < quorumOf(others(cluster.members))) {
        throw new StepFailure(`without ${name} etcd would lose its quorum`, "repair the unhealthy members");
    }
}

function removeMember(step: Step, name: string) {
    needQuorumWithout(step, name);
    step.cluster.members = step.cluster.members.filter((other) => other !== name);
}

/** return_to_service */
async function returnToService(step: Step) {
    const { disk, machine } = step;
    machine.isRestarting = false;
    step.needApiServer();
    if (disk.node) {
        await step.waitUntilReady();
        await step.uncordonUnless(disk.turn.wasCordoned);
    }
    disk.lastRound = disk.turn.isPatched ? `${disk.turn.generation} patched` : disk.lastRound;
    disk.turn = undefined;
}

export const nodeSteps: Record<string, (step: Step, ...args: string[]) => Promise<void> | void> = {
    async prepare(step) {
        const wanted = (name) => step.setting(name, "/etc/kubeadm-ha/host.conf.new");
        if (wanted("RESET") === "yes") {
            await registerAgain(step);
            if (/removed/.test(await step.membership())) {
                await step.cluster.deleteNode(step.disk.node);
                await step.wipe();
            }
            step.print(`prepared=${Date.now()}`);
        }
        const { node, files } = step.disk;
        if (node && node !== wanted("NODE_NAME")) {
            throw new StepFailure(`this host is node ${node} of the cluster`, `to rename a node, remove ${node} first`);
        }
        refuseWayBack(step, wanted("KUBERNETES_VERSION"), wanted("ROLL_BACK_FROM"));
        files["/etc/kubeadm-ha/host.conf"] = files["/etc/kubeadm-ha/host.conf.new"];
        step.machine.write("etc/kubeadm-ha/host.conf", files["/etc/kubeadm-ha/host.conf"]);
        step.shell.push("carry_cluster_id");
        await step.startKubelet();
    },

    async found(step) {
        const { cluster, disk } = step;
        if (!disk.node && cluster.api.isStarted) {
            throw new StepFailure("the cluster exists already");
        }
        if (!disk.node) {
            await cluster.api.start(disk.files["/etc/kubernetes/pki/ca.crt"], disk.files["/etc/kubernetes/pki/ca.key"]);
            cluster.maxPods = configuredMaxPods(step);
            await enter(step);
        }
    },

    async join(step, generation) {
        const { cluster, disk } = step;
        await registerAgain(step);
        const membership = await step.membership();
        if (membership === "none") {
            step.needApiServer();
            if (await cluster.node(step.setting("NODE_NAME"))) {
                throw new StepFailure("another host is this node already", "set 'lost: true' on the entry");
            }
            if (step.setting("ROLE") === "master") {
                step.needOtherMembers();
            }
            await enter(step, generation);
        } else if (membership === "unregistered") {
            throw new StepFailure(
                "the cluster has no Node of this host",
                "run 'npx kubeadm-ha repair', which creates the Node again; then run 'pulumi up'",
            );
        } else if (/removed/.test(membership)) {
            throw new StepFailure("the cluster has removed this host", rejoin);
        } else if (disk.isCordonedToLeave) {
            await step.uncordonUnless(false);
            disk.isCordonedToLeave = false;
        }
        step.print(disk.lastRound);
        step.print(disk.role === "master" && certificatesEnd);
    },

    "check-join"({ disk }) {
        if (!disk.node) {
            const [resource] = disk.files["/run/kubeadm-ha/join-resource"].split("\n");
            throw new StepFailure("this host is wiped", `let it join again: pulumi up --replace '**::${resource}'`);
        }
    },

    stage(step) {
        const { upgrade } = step.disk;
        step.print(upgrade && upgrade.to !== step.setting("KUBERNETES_VERSION") && `reversed=${Date.now()}`);
    },

    async "begin-rollback"(step) {
        const { cluster, disk } = step;
        const to = step.setting("KUBERNETES_VERSION");
        if (isNewer(disk.version, to)) {
            step.needApiServer();
            await step.needNode();
            disk.upgrade = { to, wasCordoned: disk.upgrade?.wasCordoned ?? (await step.isCordoned()) };
            disk.beginsRollback = true;
            cluster.maxPods = configuredMaxPods(step);
        }
    },

    async maintain(step, version) {
        const { cluster, disk } = step;
        if (version !== step.setting("KUBERNETES_VERSION") && (version !== disk.version || disk.upgrade)) {
            throw new StepFailure("this host is prepared for another version", "run 'pulumi up' without --target");
        }
        if (!disk.node) {
            return;
        }
        await step.startKubelet();
        step.needApiServer();
        await registerAgain(step);
        if (disk.upgrade || disk.version !== version) {
            await upgrade(step, version);
        }
        if (disk.role === "master") {
            cluster.maxPods = configuredMaxPods(step);
            step.print(certificatesEnd);
        }
        if (disk.maxPods !== cluster.maxPods) {
            await restart(step, { maxPods: cluster.maxPods });
        }
    },

    "grant-access"(step) {
        step.needApiServer();
        step.cluster.api.apply(step.disk.files["/run/kubeadm-ha/access.json"]);
    },

    async drain(step) {
        step.needApiServer();
        await step.drain();
        step.disk.isDrained = true;
    },

    async uncordon(step) {
        step.needApiServer();
        await step.needNode();
        await step.cluster.setCordon(step.disk.node, false);
        step.disk.isDrained = false;
    },

    async "drain-others"(step, ...nodes) {
        step.needApiServer();
        await Promise.all(nodes.map((name) => step.drain(name)));
    },

    async leave(step) {
        const { cluster, disk, machine } = step;
        if (!disk.node) {
            return;
        }
        step.needApiServer();
        needQuorumWithout(step, disk.node);
        disk.isCordonedToLeave ||= (await step.isCordoned()) === false;
        try {
            await step.drain();
            await step.world.beforeLoss(machine, "leaves");
            if (disk.role === "master") {
                removeMember(step, disk.node);
                disk.isCordonedToLeave = false;
                await step.moment("has left etcd");
            }
            await cluster.deleteNode(disk.node);
            Object.assign(disk, { isCordonedToLeave: false, kubeletRuns: false });
        } finally {
            if (machine.isOn && disk.isCordonedToLeave && !disk.isDrained) {
                disk.isCordonedToLeave = !(await cluster.setCordon(disk.node, false));
            }
        }
    },

    async reset(step) {
        await step.wipe();
        step.shell.push("drop_cluster_id");
    },

    async forget(step) {
        const name = step.setting("LOST_NODE", "/run/kubeadm-ha/forget.conf");
        const machine = step.cluster.machineOf(name);
        step.needApiServer();
        if (machine?.runs && machine.disk.kubeletRuns && (await step.cluster.node(name))) {
            throw new StepFailure(`${name} is declared lost, but its node is Ready`);
        }
        removeMember(step, name);
        await step.cluster.deleteNode(name);
    },

    async repair(step) {
        const { cluster, disk, machine } = step;
        await step.startKubelet();
        if (step.setting("ETCD_SOURCES", "/run/kubeadm-ha/repair.conf") && !cluster.isReadyMaster(disk.node)) {
            step.needOtherMembers();
            removeMember(step, disk.node);
            await step.moment("has left etcd");
            cluster.members.push(disk.node);
            disk.isMemberDamaged = false;
        }
        step.needApiServer();
        if (!(await cluster.node(disk.node))) {
            await step.world.kubelets.register(machine);
            await cluster.setCordon(disk.node, disk.isDrained ?? false);
        }
        await step.waitUntilReady();
    },

    async patch(step, round) {
        const { cluster, disk, machine } = step;
        const generation = Number(round);
        if (disk.turn?.generation === generation && disk.turn.isPatched) {
            return;
        }
        if (Number.parseInt(disk.lastRound ?? "0", 10) >= generation) {
            return disk.turn && returnToService(step);
        }
        await step.startKubelet();
        if (disk.upgrade) {
            throw new StepFailure("this node's upgrade has not finished", "run 'pulumi up' without --target");
        }
        const needOthers = () => {
            if (disk.role === "master") {
                step.needOtherMembers();
            }
            const hasOthers = step.setting("OTHER_LOAD_BALANCERS", "/run/kubeadm-ha/maintenance.conf");
            if (hasOthers && cluster.servingBalancers().every((other) => other === machine)) {
                throw new StepFailure("no other load balancer leads to the API servers");
            }
        };
        needOthers();
        if (disk.node) {
            step.needApiServer();
            await step.needNode();
            disk.turn = { generation, wasCordoned: disk.turn?.wasCordoned ?? (await step.isCordoned()) };
            await step.drain();
            needOthers();
        }
        disk.turn = { wasCordoned: false, ...disk.turn, generation, isPatched: true };
        machine.isRestarting = true;
    },

    async resume(step) {
        const { disk } = step;
        if (disk.turn && !disk.turn.isPatched) {
            throw new StepFailure("the patches of this host have not finished", "run 'pulumi up' without --target");
        }
        await (disk.turn && returnToService(step));
        step.print(disk.lastRound);
    },
};
