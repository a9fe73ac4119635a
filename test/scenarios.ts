/** The files in test/cluster that share a cluster, by scenario and in their order (test/support/lab/parts.ts). */
export const parts: Record<string, string[]> = {
    lifeCycle: [
        "update",
        "settings",
        "decryption",
        "killedEngine",
        "encryptionKey",
        "upgradeTakenBack",
        "upgrade",
        "rotationStacked",
        "conformance",
        "restore",
    ],
    membership: [
        "init",
        "otherClusters",
        "leavingWorkers",
        "takenBack",
        "lostObjects",
        "snapshots",
        "lostQuorum",
        "replacing",
        "leavingMasters",
    ],
    externalEtcd: [
        "upgradeExternalEtcd",
        "defragmentExternalEtcd",
        "etcdHosts",
        "existingEtcd",
        "maintenanceWithPlugin",
        "snapshotsOfExternalEtcd",
        "lostNodesExternalEtcd",
        "etcdMembers",
        "lostEtcdCa",
        "rotationExternalEtcd",
    ],
    loadBalancers: [
        "virtualIp",
        "ownLoadBalancer",
        "endpoint",
        "maintenance",
        "lostState",
        "loadBalancersOnMasters",
        "drift",
    ],
    adoptionAndCas: ["adopt", "adoptContainerd", "adoptOthers", "externalCa", "externalCaExpired", "certificates"],
    features: ["addons", "secrets", "verify", "servingCertificates", "oidc", "defragment", "leadership", "cisProfile"],
    data: ["volumes", "fromBucket"],
    ciliumOperations: ["nftables", "failingAddons", "ciliumFromFlannel", "ciliumWithoutKubeProxy"],
};

/** Further names for `npm run test:long`, with their files. */
export const groups: Record<string, string[]> = {
    conformanceAfterChanges: ["upgrade", "rotationStacked", "restore", "conformance"],
    encryption: ["decryption", "encryptionKey"],
    externalEtcdChanges: ["etcdHosts", "existingEtcd", "lostNodesExternalEtcd"],
    leaving: ["leavingWorkers", "leavingMasters"],
    lostStateExternalEtcd: ["lostEtcdCa", "rotationExternalEtcd"],
    operations: ["maintenance", "lostState", "defragment", "cisProfile"],
    recover: ["lostObjects", "lostQuorum"],
    rotation: ["rotationExternalEtcd", "rotationStacked"],
    upgradeInterrupted: ["upgradeTakenBack"],
};

export function filesOf(name: string): string[] {
    return parts[name] ?? groups[name] ?? [name];
}

/** What each scenario tests, in the order of the table in docs/contributing/long-tests.md. One without parts is a file in test/cluster. */
export const scenarios: Record<string, string> = {
    cluster: "Create, grow to five masters, lose the first one, shrink, change a setting, restore a snapshot, destroy",
    lifeCycle:
        "With an application: update from the last release, change settings and encryption, kill the engine, grow, upgrade and go back, rotate the CAs, restore a snapshot, and pass [94 conformance cases](../../test/conformance/subset.ts)",
    membership:
        "An interrupted `kubeadm init`, hosts of another cluster, drains, a failed join, lost objects, snapshots in S3 and the loss of all hosts, a lost quorum, and masters that are replaced and removed",
    externalEtcd:
        "With the plugin: upgrade Kubernetes and etcd, defragment, renew certificates, use your own etcd, patch hosts, lose all masters or members, add and replace members, lose the state, and rotate the CAs",
    loadBalancers:
        "Failovers, HAProxy, new endpoints, patches and reboots, a lost state, an upgrade with load balancers on the masters, and manual changes",
    adoptionAndCas:
        "Adopt clusters of one to three masters, with containerd 1.7 and with interruptions, and undo it. Your own CAs: growth, renewal, an upgrade and a recovery. Certificates that have expired on all hosts",
    features:
        "Add-ons, secrets, a revoked worker, `verify`, kubelets' serving certificates, `oidc`, a full etcd, moves of etcd's leadership, and `profile: cis`",
    machines:
        "[Machines in the same program](../own-program.md#machines-in-the-same-program): host keys on first use, `ssh -D`, new disks with and without `instance`, and new machines for two masters and two workers under an application",
    applications:
        "A Deployment that starts slowly and has no disruption budget, in an upgrade, a round of reboots and the replacement of both workers. A network agent that does not return, and a webhook that refuses it",
    threeMachines:
        "[Three masters serve an application](../serve-an-application.md) through Traefik and a virtual IP address: an upgrade, a round of reboots, a worker that joins and leaves, and a power cut on each machine",
    database:
        "Those three masters serve HTTPS and keep PostgreSQL's rows through an upgrade, a round of reboots, and the power cut and replacement of the primary's machine. Then their objects come back from the bucket",
    leftAlone:
        "Those three masters get and revoke logins, are rebooted by hand under an application, and renew their certificates through two expiries without a run, while one of them is off",
    data: "Claims that cannot be bound, `packages.extra`, local volumes on nodes that are lost, installed again or leave, and a rehearsal and two restores from the bucket",
    badDays:
        "Three masters forward SSH: probes, a long session while backends change, a pod on a load balancer's port, a dead nginx on the holder of the address, two `repair` commands at once, and a master that is cut off",
    slowLearner:
        "A master joins over a link on which etcd's data takes longer than kubeadm and kubelet wait, in two runs, and another waits behind it. An edit by hand during a snapshot",
    repair: "Deleted Nodes, changed files, a damaged etcd member, a new address, and runs that are taken back",
    editsByHand: "etcd's folder is moved and a key is added by hand on the only master. Later runs lose neither",
    paused: "An upgrade with a new setting passes a worker that is off and a paused pool, and both catch up under an application",
    rollBack:
        "Three masters and two workers go from 1.36 to 1.37, back with a killed engine, and forward again, under an application. A master joins in between. One master goes back a patch release, which is the same code with a lower number",
    crashingKubelet:
        "A rollback from 1.37 to 1.36 under an application, while the newer kubelet crashes on a worker and new pods get no network. Then a pool gets a static CPU manager, and loses it again",
    adoptManaged:
        "A master with hand-made encryption and audit log grows to three, becomes managed, rotates its CAs, gets a new key, and returns from the loss of all masters",
    adoptTutorials:
        "`init --from` for clusters with the endpoints, networks and names of three tutorials, and an upgrade after an edit by hand",
    pools: "Two [pools](../nodes.md#pools) with their own `maxPods`, runtimes and taints, a change, a rollback and a copy among the manifests, with the API servers on port 6444",
    updateWithPlugin: "Update a cluster with `runner: plugin` and an application from the last release",
    updateThreeMasters: "The same with `runner: command`, three masters and a paused worker",
    lifeAfterUpdate:
        "A cluster of the last release is updated, grows, loses a master, is upgraded with a killed engine, is rolled back, and is destroyed",
    updateComponent:
        "A component without optional settings gets encryption and an audit log. Snapshots of a member that is cut off, and after a CA rotation",
    realAddons: "metrics-server, cert-manager and Prometheus, as the docs describe them",
    platform:
        "A [cloud controller](../addons.md#a-cloud-controller) initializes nodes, and workers join, leave and are lost. [Velero](../addons.md#back-up-volumes) backs up a namespace with its volume, and restores it in another cluster",
    hosts: "Hosts with different networks, shells and SSH settings, a proxy, and Debian 13. A worker with remains of k3s and an expired certificate joins, and is upgraded and repaired",
    usedHosts:
        "A former keepalived and a former pod network are refused before anything is installed. A master with Debian's containerd configuration runs pods",
    virtualMachine:
        "A worker with its own kernel, cgroup v2, AppArmor and swap: join, reboot, power cut, leave. A lab host inside it",
    policyAgent: "NetworkPolicies with flannel on such a worker, beside a master whose kernel cannot enforce them",
    virtualMaster: "The only master on such a machine: create, change the API server, take a snapshot, reboot",
    sudoRs: "Create and destroy with sudo-rs 0.2.5",
    packages: "Packages from apt repositories, and from a bundle over HTTP",
    install:
        "The README's commands with npm 10 to 12: install, create, preview with the workflows, grow. Adopt a cluster with `init --from`",
    package: "Programs with a Helm chart, with their own machines, and in other languages",
    ownProgram: "`status`, `cis`, `snapshot` and `recover` for one of two clusters in your own program",
    mistakes: "`--replace`, a run of an earlier version, and the way back from `pulumi destroy`",
    recordedSnapshots:
        "The oldest and the newest recorded snapshot, each with the state of its version, are restored from S3 on new hosts",
    simulatedSteps:
        "The steps of [the stories](../../CONTRIBUTING.md#stories) do the same to Nodes, etcd's members and backends as the real ones",
    faults: "Four [faults](faults.md) while the cluster grows and shrinks",
    newestVersion: "Create a cluster with Kubernetes 1.38, and upgrade one from 1.37 to it",
    oldVersions:
        "Adopt a cluster of Kubernetes 1.33, grow it to three masters, and upgrade it to 1.34 (etcd 3.5 to 3.6) and 1.35",
    aptUpgrade: "Upgrade Kubernetes and containerd from apt repositories",
    rhel: "Create, upgrade and destroy with dnf, firewalld and ufw, on hosts that [look like Rocky Linux](../hosts.md#rocky-alma-and-rhel)",
    calico: "[Calico](../../CONTRIBUTING.md#calico-and-cilium), built from its source: policies across nodes, growth, leaving and joining again",
    cilium: "The same with Cilium, with and without kube-proxy",
    ciliumOperations:
        "kube-proxy changes to `nftables`, bad changes of add-ons are taken back, and Cilium replaces flannel. Without kube-proxy: an upgrade, reboots, a new endpoint and a restore",
    dualStack: "Pods, Services and DNS in IPv4 and IPv6, SSH over IPv6, a reboot, and a worker that leaves",
    maintenanceWithCommands:
        "Patches and reboots with load balancers on the masters, an external etcd with dnf, and a host that returns too late",
};
