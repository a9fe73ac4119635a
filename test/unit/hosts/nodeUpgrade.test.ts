import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

const host = new HostFolder();
host.write("sys/fs/cgroup/cgroup.controllers", "cpu memory\n");

/**
 * Result of the check on a node with version `from` if `to` is configured. `begun`: target of an interrupted upgrade.
 */
function judged(from: string, to: string, begun?: string, on = host, role = "master"): string {
    const words = `
        KUBERNETES_VERSION=${to} ROLE=${role}
        installed_version() { echo ${from}; }
        is_to_be_upgraded() { [ ${from} != ${to} ]; }
        upgrade_begun() { [ -n "${begun ?? ""}" ]; }
        begun_version() { echo "${begun ?? ""}"; }
        die() { echo "$1; $2"; exit; }
        refuse_unsupported_upgrade
        echo ok`;
    const { stdout, stderr } = on.run(["packages/node-upgrade"], words);
    assert.equal(stderr, "");
    return stdout.trim();
}

after(() => host.remove());

describe("report of a node's last upgrade", () => {
    const report = (configured: string) =>
        host.run(["packages/node-upgrade"], `KUBERNETES_VERSION=${configured}; report_last_upgrade`).stdout;

    it("is printed every time, but only for the configured version", () => {
        assert.equal(report("1.37.2"), "");
        host.write("var/lib/kubeadm-ha/last-upgrade", "1.36.3 1.37.2\n");
        assert.equal(report("1.37.2"), "from=1.36.3\n");
        assert.equal(report("1.37.2"), "from=1.36.3\n");
        assert.equal(report("1.37.3"), "");
    });

    it("leaves out a way back", () => {
        host.write("var/lib/kubeadm-ha/last-upgrade", "1.37.2 1.36.3\n");
        assert.equal(report("1.36.3"), "");
    });
});

describe("version check of a node upgrade", () => {
    it("accepts a later patch release and the next minor version", () => {
        assert.equal(judged("1.36.3", "1.36.10"), "ok");
        assert.equal(judged("1.35.4", "1.36.3"), "ok");
        assert.equal(judged("1.36.3", "1.36.3"), "ok");
    });

    it("refuses a downgrade", () => {
        assert.equal(
            judged("1.36.10", "1.36.9"),
            "this node runs Kubernetes 1.36.10, and the configuration says 1.36.9: only a master can go back, and only while another one still runs 1.36.9; set kubernetesVersion to 1.36.10",
        );
    });

    it("refuses to skip a minor version", () => {
        assert.equal(
            judged("1.34.1", "1.36.3"),
            "this node runs Kubernetes 1.34.1, and the configuration says 1.36.3: Kubernetes must be upgraded one minor version at a time; set kubernetesVersion to a release of 1.35 first",
        );
    });

    it("lets a worker catch up from as far behind as Kubernetes supports", () => {
        assert.equal(judged("1.34.1", "1.37.2", undefined, host, "worker"), "ok");
        assert.match(judged("1.33.5", "1.37.2", undefined, host, "worker"), /one minor version at a time/);
    });

    it("refuses another version until a started upgrade is finished, but not a later patch release", () => {
        assert.equal(judged("1.35.4", "1.36.3", "1.36.3"), "ok");
        assert.equal(judged("1.35.4", "1.36.4", "1.36.3"), "ok");
        assert.match(
            judged("1.35.4", "1.35.4", "1.36.3"),
            /^this node's upgrade to Kubernetes 1\.36\.3 has begun, and the configuration says 1\.35\.4; set kubernetesVersion to 1\.36\.3 /,
        );
    });

    it("refuses 1.35 on a host with cgroup v1, unless its kubelet accepts that", () => {
        const old = new HostFolder();
        assert.equal(judged("1.33.5", "1.34.1", undefined, old), "ok");
        assert.match(
            judged("1.34.1", "1.35.4", undefined, old),
            /^the kernel of this node uses cgroup v1, and kubelet 1\.35\.4 would/,
        );
        old.write("var/lib/kubelet/config.yaml", "failCgroupV1: false\n");
        assert.equal(judged("1.34.1", "1.35.4", undefined, old), "ok");
        old.remove();
    });
});
