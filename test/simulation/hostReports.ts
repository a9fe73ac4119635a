import type { SimulatedCluster } from "./cluster";
import type { Machine } from "./machine";

/** The commands that print what hosts/status/status.sh would. The list of Nodes comes from its real template. */
export function reportOf(machine: Machine, cluster: SimulatedCluster): string {
    const { disk } = machine;
    const status = (isReady) => (isReady ? 200 : "000");
    const hasJoined = Boolean(disk.node ?? disk.backends);
    const facts = {
        membership: hasJoined ? "joined" : "none",
        stopped: disk.node && !disk.kubeletRuns ? "kubelet" : "",
    };
    if (disk.backends) {
        const withPort = (addresses) => addresses.map((address) => `${address}:6443`).join(" ");
        const down = disk.backends.filter((address) => !cluster.isReadyMaster(cluster.at(address)?.disk.node));
        Object.assign(facts, {
            "backends-down": withPort(down),
            forwards: status(down.length < disk.backends.length),
            "virtual-ip": cluster.servingBalancers()[0] === machine ? "yes" : "no",
            backends: withPort(disk.backends),
        });
    }
    if (disk.forwarded) {
        // The application has externalTrafficPolicy: Cluster, so each node answers.
        const working = disk.forwarded.filter(({ name }) => cluster.machineOf(name)?.runs);
        const words = working.map(({ name }) => `80/${name}/${machine.forwardsTo(name) ? "active" : "standby"}`);
        Object.assign(facts, { "port-backends": words.join(" "), ports: "80" });
    }
    const serves = cluster.isReadyMaster(disk.node);
    if (disk.role === "master") {
        const members = cluster.members.map((name) => ({ name, clientURLs: [`https://${name}:2379`] }));
        Object.assign(facts, {
            "etcd-health": serves ? '{"health":"true"}' : "",
            ...(serves && { "etcd-members": JSON.stringify({ members }) }),
            ...(cluster.runningMembers().includes(disk.node) && { etcd_server_has_leader: Number(serves) }),
            "api-server": status(serves),
            endpoint: status(cluster.serves()),
        });
    }
    const nodes = `kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes --output "go-template-file=\${0%/*}/nodes.template"`;
    return [
        ...Object.entries(facts).map(([key, value]) => `printf 'fact\\t%s\\t%s\\n' '${key}' '${value}'`),
        serves ? `! ${nodes} || printf 'fact\\tnodes\\tlisted\\n'` : "",
    ].join("\n");
}
