import { isReady, quorumOf } from "./cluster";
import { type Step, StepFailure } from "./step";

// What the scripts of the same names in hosts/steps do to the backends, and when they refuse.

function deliveredBackends({ disk }: Step) {
    const servers = disk.files["/etc/kubeadm-ha/nginx.conf.new"].matchAll(/server ([\d.]+):\d+ max_fails/g);
    return [...servers].map(([, address]) => address);
}

function forwardedNodes({ disk }: Step) {
    const servers = disk.files["/run/kubeadm-ha/forward.conf"].matchAll(/max_fails=0; # (\S+)( drained)?/g);
    return [...servers].map(([, name, drained]) => ({ name, isDrained: Boolean(drained) }));
}

function hostsIn(roster = "") {
    const lines = roster.split("\n").filter(Boolean);
    return lines.map((line) => line.split(" ")).map(([role, name, address]) => ({ role, name, address }));
}

export const loadBalancerSteps: Record<string, (step: Step, ...args: string[]) => Promise<void> | void> = {
    "install-load-balancer"({ disk, machine }) {
        machine.write("etc/kubeadm-ha/load-balancer.conf", disk.files["/etc/kubeadm-ha/load-balancer.conf"]);
    },

    "first-back-end"(step, generation) {
        const { disk, machine } = step;
        if (!disk.servesJoinedMasters) {
            disk.backends = [...new Set([...(disk.backends ?? []), ...deliveredBackends(step)])];
            disk.lastRound = generation && `${generation} joined`;
            machine.write("etc/kubeadm-ha/nginx.conf", "");
        }
        step.print(disk.lastRound);
    },

    async departures(step) {
        const { cluster, disk } = step;
        const roster = disk.files["/var/lib/kubeadm-ha/roster.new"];
        const wanted = hostsIn(roster);
        const leaving = hostsIn(disk.roster).filter(
            ({ role, name }) => role !== "lost" && !wanted.some((one) => one.name === name),
        );
        const masters = wanted.filter(({ role }) => role === "master");
        const staying = masters.filter(
            ({ name, address }) => disk.backends.includes(address) && cluster.members.includes(name),
        );
        const healthy = staying.filter(({ name }) => cluster.isReadyMaster(name));
        if (
            leaving.some(({ role }) => role === "master") &&
            staying.length > 0 &&
            healthy.length < quorumOf(staying.length)
        ) {
            throw new StepFailure("etcd would lose its quorum", "put the entries back; repair the unhealthy masters");
        }
        for (const { name, address } of disk.servesJoinedMasters ? [] : masters) {
            if (cluster.isReadyMaster(name) && isReady(await cluster.node(name)) && !disk.backends.includes(address)) {
                disk.backends.push(address);
            }
        }
        disk.roster = roster;
        step.shell.push("carry_cluster_id");
    },

    "back-ends"(step, port) {
        const { cluster, disk, machine } = step;
        const backends = deliveredBackends(step);
        const unready = backends.find(
            (one) => !disk.backends.includes(one) && !cluster.isReadyMaster(cluster.at(one)?.disk.node),
        );
        if (unready) {
            throw new StepFailure(
                `timed out while waiting until the new master at ${unready} answers /readyz`,
                "run 'npx kubeadm-ha status', which says why; a master that was marked as lost returns with 'npx kubeadm-ha repair NAME'",
            );
        }
        Object.assign(disk, { backends, servesJoinedMasters: true });
        disk.forwarded = port ? forwardedNodes(step) : undefined;
        machine.standby = port ? machine.standby : [];
    },

    standby({ disk, machine }, ...nodes) {
        machine.standby = disk.forwarded ? nodes : [];
    },

    "add-peer"({ disk }, address) {
        disk.peers = [...new Set(disk.peers).add(address)];
    },

    "remove-peer"({ disk }, address) {
        disk.peers = disk.peers?.filter((peer) => peer !== address);
    },

    "virtual-ip"({ disk }) {
        disk.hasVirtualIp = true;
    },

    async "leave-virtual-ip"({ world, cluster, disk, machine }) {
        const serving = cluster.servingBalancers();
        if (disk.peers?.length && serving.length === 1 && serving[0] === machine) {
            throw new StepFailure("no other load balancer leads to the API servers", "repair another load balancer");
        }
        await world.beforeLoss(machine, "leaves");
        disk.hasVirtualIp = false;
    },

    async "remove-load-balancer"(step) {
        await step.wipe();
        step.machine.write("etc/kubeadm-ha/nginx.conf", undefined);
        step.shell.push("drop_cluster_id");
    },
};
