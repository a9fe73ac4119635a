import { strict as assert } from "node:assert";
import { upgradeOrder } from "../../../components/cluster/plan/upgradeOrder";
import { planCluster } from "../../../config/clusterPlan";
import { releases } from "../../../toolchain/kubernetes/releases";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("etcd 3.5", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    const manifest = "etc/kubernetes/manifests/etcd.yaml";

    /** Runs a script on a master with this tag of etcd's image. Returns its output. */
    function withEtcd(tag: string, libraries: string[], script: string): string {
        host.write(manifest, `spec:\n  containers:\n  - name: etcd\n    image: registry.example.com/etcd:${tag}\n`);
        const { status, stdout, stderr } = host.run(
            libraries,
            `NODE_NAME=m1 ETCD=stacked\nsay() { echo "$*"; }\n${script}`,
            {
                env: { ROLE: "master" },
            },
        );
        assert.deepEqual({ status, stderr }, { status: 0, stderr: "" });
        return stdout;
    }

    describe("before a master's upgrade", () => {
        function update(tag: string, to: string, overrides = ""): { words: string; tag?: string } {
            const words = withEtcd(
                tag,
                ["etcd/before-upgrade"],
                `
                KUBERNETES_VERSION=${to}
                is_to_be_upgraded() { :; }
                cluster_configuration() { printf 'dns:\\n  imageTag: v1.12.0\\n'; }
                get_image() { :; }
                begin_change() { :; }
                restart_control_plane() { "$@"; }
                confirm_change() { :; }
                running_container() { :; }
                ${overrides}
                update_etcd_before_upgrade`,
            );
            return { words, tag: /etcd:(.*)/.exec(host.read(manifest))?.[1] };
        }

        it("gets the version that the plan names and the bundle of Kubernetes 1.34 has", () => {
            const release = releases.find(({ kubernetes }) => kubernetes.startsWith("1.34."));
            assert.ok(release?.etcdBefore);
            const { words, tag } = update("3.5.21-0", release.kubernetes);
            assert.equal(tag, release.etcdBefore.imageTag);
            assert.match(words, /^updates its etcd from 3\.5\.21 to \S+ before the upgrade/);
            const order = upgradeOrder(planCluster(smallCluster({ kubernetesVersion: release.kubernetes })));
            assert.ok(order.includes(`etcd ${release.etcdBefore.version} on masters`), order);
        });

        it("stays if it is new enough, or if it will not be replaced by 3.6", () => {
            const pinned = "cluster_configuration() { printf 'etcd:\\n  local:\\n    imageTag: 3.5.21-0\\n'; }";
            const unchanged = { words: "", tag: "3.5.21-0" };
            assert.deepEqual(update("3.5.32-0", "1.34.3"), { words: "", tag: "3.5.32-0" });
            assert.deepEqual(update("3.5.21-0", "1.33.4"), unchanged);
            assert.deepEqual(update("3.5.21-0", "1.34.3", pinned), unchanged);
            assert.deepEqual(update("3.5.21-0", "1.34.3", "is_to_be_upgraded() { false; }"), unchanged);
            assert.deepEqual(update("3.5.21-0", "1.34.3", "ETCD=external"), unchanged);
        });

        it("stays with a warning if the registry lacks the image", () => {
            const { words, tag } = update("3.5.24-0", "1.34.3", "get_image() { false; }");
            assert.equal(tag, "3.5.24-0");
            assert.match(words, /^the image registry\.example\.com\/etcd:3\.5\.33-0 could not be pulled/);
            assert.match(words, /\nwarning: etcd 3\.6 may not start after 3\.5\.24/);
        });
    });

    it("causes a warning if a member gets 3.6 beside an early release", () => {
        const beside = (version: string) =>
            withEtcd(
                "3.5.33-0",
                ["etcd/compatibility"],
                `find_etcd() { :; }; etcdctl() { printf '"Version" : "%s"\\n' 3.5.33 ${version}; }\nrefuse_older_members 3.6.5`,
            );
        assert.match(beside("3.5.9"), /^warning: etcd 3\.6 may not start after 3\.5\.9, /);
        assert.equal(beside("3.5.32"), "");
    });

    it("checks and restores snapshots with a program that the official image has", () => {
        const programs = {
            "3.5.15-0": "etcdctl",
            "3.5.33-0": "etcdctl",
            "3.6.4-0": "etcdctl-3.5.21",
            "3.6.5-0": "etcdutl",
            "3.7.0-0": "etcdutl",
        };
        for (const [tag, program] of Object.entries(programs)) {
            assert.equal(withEtcd(tag, ["etcd/snapshots"], "snapshot_program"), `${program}\n`, tag);
        }
    });
});
