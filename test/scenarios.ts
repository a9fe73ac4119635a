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
};

/** Further names for `npm run test:long`, with their files. */
export const groups: Record<string, string[]> = {
    conformanceAfterChanges: ["upgrade", "rotationStacked", "restore", "conformance"],
    encryption: ["decryption", "encryptionKey"],
    // The shared cluster stays until the end, so its parts come last.
    rotation: ["rotationExternalEtcd", "rotationStacked"],
    upgradeInterrupted: ["upgradeTakenBack"],
};

export function filesOf(name: string): string[] {
    return parts[name] ?? groups[name] ?? [name];
}

/** What each scenario tests, in the order of the table in docs/tested.md. One without parts is a file in test/cluster. */
export const scenarios: Record<string, string> = {
    cluster: "Create, grow to five masters, lose the first one, shrink, change a setting, restore a snapshot, destroy",
    lifeCycle:
        "With an application: update from the last release, change settings and encryption, kill the engine, grow, upgrade and go back, rotate the CAs, restore a snapshot, and pass [some conformance cases](conformance.md#after-changes)",
    init: "An interrupted `kubeadm init` never leads to a second cluster",
    hosts: "Hosts with different networks, shells and SSH settings, a proxy, and Debian 13",
    virtualMachine:
        "A worker with its own kernel, cgroup v2, AppArmor and swap: join, reboot, power cut, leave. A lab host inside it",
    packages: "Packages from apt repositories, and from a bundle over HTTP",
    install:
        "The README's commands with npm 10 to 12: install, create, preview with the workflows, grow. Adopt a cluster with `init --from`",
    package: "Programs with a Helm chart, with their own machines, and in other languages",
    ownProgram: "`status`, `cis`, `snapshot` and `recover` for one of two clusters in your own program",
    leaving: "Remove masters and workers, also against a disruption budget",
    replacing: "Replace running and lost masters. Removals that would cost the quorum are refused",
    takenBack: "A failed join, a deleted Node, and a reinstalled host",
    otherClusters: "Hosts of another cluster are refused",
    mistakes: "`--replace`, a run of an earlier version, and the way back from `pulumi destroy`",
    faults: "Four [faults](faults.md) while the cluster grows and shrinks",
    newestVersion: "Create a cluster with the release candidate of Kubernetes 1.38, and upgrade one from 1.37 to it",
    oldVersions:
        "Adopt a cluster of Kubernetes 1.33, grow it to three masters, and upgrade it to 1.34 (etcd 3.5 to 3.6) and 1.35",
    aptUpgrade: "Upgrade Kubernetes and containerd from apt repositories",
    rhel: "Create, upgrade and destroy with dnf, firewalld and ufw, on hosts that [look like Rocky Linux](rhel.md#what-is-tested)",
    upgradeExternalEtcd: "Upgrade Kubernetes while nodes join, then an external etcd",
    addons: "Charts and manifests in `addons`, `cloudProvider`, and a refused and a confirmed removal of the network",
    calico: "[Calico](network.md#test-calico-and-cilium), built from its source: policies across nodes, growth, leaving and joining again",
    cilium: "The same with Cilium, with and without kube-proxy",
    drift: "Changes by hand are reported and undone",
    verify: "`verify` names the node with a blocked tunnel, a wrong MTU or no kube-proxy, and dead DNS",
    dualStack: "Pods, Services and DNS in IPv4 and IPv6, SSH over IPv6, a reboot, and a worker that leaves",
    leadership: "etcd's leadership moves while clients write",
    defragment: "Defragment etcd while clients write and while it is full, and raise the quota of a full etcd",
    defragmentExternalEtcd: "The same with external etcd",
    recover: "Restore a snapshot, and recover from a lost quorum",
    snapshots: "Snapshots in S3, and the loss of all hosts",
    snapshotsOfExternalEtcd: "With external etcd: lost objects, all masters lost, and all members lost",
    externalEtcd: "Create an external etcd, and add, remove and replace members",
    externalEtcdChanges: "Change a cluster with external etcd, and use your own etcd",
    virtualIp: "Two load balancers: power cuts, a dead nginx or keepalived, blocked VRRP, replacement",
    loadBalancersOnMasters: "Load balancers on the masters: an upgrade, a power cut, a leaving and a lost master",
    maintenance: "Patch and reboot three masters, two workers and two load balancers, with an interruption",
    maintenanceWithCommands:
        "The same with `runner: command`, load balancers on the masters, an external etcd with dnf, and a host that returns too late",
    ownLoadBalancer: "HAProxy with the example's configuration",
    endpoint: "Change the endpoint to a virtual IP address and to a DNS name, with interruptions",
    certificates: "Renew certificates, also after they have expired on all hosts",
    servingCertificates: "kubelets' serving certificates",
    rotationExternalEtcd: "Rotate the CAs with external etcd",
    externalCa: "Your own CAs: growth, renewal, an upgrade, and a recovery",
    externalCaExpired: "Your own CAs, after the certificates have expired on all hosts",
    secrets: "No secret is in a process, a log or the plain state. A stolen worker is revoked",
    cisProfile: "Switch `profile: cis` on and off",
    oidc: "Add and remove `oidc`. Log in at a real issuer with a stand-in for kubelogin, also with `profile: cis` and through a proxy. Wrong and stopped issuers",
    operations: "Add `oidc`, patch and reboot all hosts, defragment etcd and recover a lost state, while clients write",
    lostState:
        "Recover a lost state with `profile: cis`, a virtual IP address and add-ons. Destroy the former stack, grow and upgrade",
    lostStateExternalEtcd:
        "Recover a lost state with external etcd and `runner: command`. Sign with new CAs, and add a member",
    adopt: "Adopt one master and a worker, grow to five masters, and remove the adopted one",
    adoptOthers: "Adopt three masters, or an earlier Kubernetes version. Interrupt an adoption, and undo it",
    adoptContainerd: "Adopt a cluster with containerd 1.7",
};
