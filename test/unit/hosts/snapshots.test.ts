import { strict as assert } from "node:assert";
import { withLibraries } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../../support/hostFolder";

describe("a snapshot of etcd on a host", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, withLibraries(["lib/etcd/restorable.sh"]));
        host.write("var/lib/etcd/member/snap/db", "data");
        host.write("etc/kubernetes/pki/etcd/ca.crt", "CA");
        host.write("etc/kubeadm-ha/host.conf", "KUBERNETES_VERSION=1.37.2\n");
    });
    afterEach(() => host.remove());

    // A power loss may empty each file that was not synced, as lab/host/pull-plug.sh does.
    // Source: ext4(5), auto_da_alloc
    const disk = `sync() { stat --format %i "\${@: -1}" >>synced; }
        lose_power() {
            for file in "$snapshots"/*; do grep -qx "$(stat --format %i "$file")" synced || : >"$file"; done
        }`;
    const etcd = `etcdctl() { if [ "$1" = snapshot ]; then echo "$DATA" >"$3"; fi; }
        for name in refuse_moved_data end_temporary_etcd make_room in_member snapshot_program sleep; do
            eval "$name() { :; }"
        done
        kubelet() { echo "Kubernetes v\${VERSION:-1.37.2}"; }
        list_members() { echo 1 m1; }
        snapshot_time() { echo >>seconds; printf '2027-01-01T00-00-%02dZ' "$(wc -l <seconds)"; }`;
    const run = (script: string, DATA = "") =>
        host.run(["etcd/restorable"], `${disk}\n${etcd}\n${script}`, { env: { DATA } });

    /** Each snapshot that a user could choose, with its data, newest first. */
    const listed = () =>
        run(`for name in $(list_snapshots | cut -f1 | cut -d= -f2); do
            if is_whole "$snapshots/$name"; then cat "$snapshots/$name.db"; else echo damaged; fi
        done | xargs`).stdout.trim();

    it("can be restored after a power loss", () => {
        const { status, stderr } = run("keep_snapshot before-ca-change; lose_power", "first");
        assert.equal(status, 0, stderr);
        assert.equal(listed(), "first");
    });

    it("stays complete if the next one of its name cannot be copied", () => {
        run("keep_snapshot before-ca-change", "first");
        run("install() { return 1; }; keep_snapshot before-ca-change", "second");
        assert.match(host.read("log"), /the snapshot of etcd could not be copied/);
        assert.equal(listed(), "first");
    });

    it("is listed only if it is complete, wherever it stops", () => {
        for (const renames of [0, 1]) {
            run("keep_snapshot before-ca-change", "first");
            const stops = `left=${renames}; mv() { ((left--)) || exit 1; command mv "$@"; }`;
            assert.notEqual(run(`${stops}; keep_snapshot before-ca-change`, "second").status, 0);
            assert.doesNotMatch(listed(), /damaged/);
        }
    });

    it("stays if it is the first of its change, however often that or another one is repeated", () => {
        const take = (name: string, ...all: string[]) =>
            assert.equal(run(all.map((data) => `DATA=${data} keep_snapshot ${name}`).join("\n")).status, 0);
        take("before-1.37.2", "u1", "u2", "u3", "u4");
        take("before-rollback-1.36.3", "r1", "r2", "r3", "r4");
        assert.equal(listed(), "r4 r3 r1 u4 u3 u1");
        assert.equal(host.read("var/lib/kubeadm-ha/snapshots/before-1.37.2.db"), "u1\n");
        take("before-ca-change", "c1");
        take("before-endpoint-change", "e1");
        assert.equal(listed(), "e1 c1 r4 r3 r1");
    });

    it("does not replace one of the same second", () => {
        run("DATA=one keep_snapshot 2026-01-01T00-00-00Z; DATA=two keep_snapshot 2026-01-01T00-00-00Z");
        assert.equal(listed(), "two one");
    });

    describe("is needed anew", () => {
        const isNeeded = (script: string) => {
            const { stdout, stderr } = run(`${script}\nneeds_new_snapshot && echo yes || echo no`, "data");
            assert.match(stdout, /^(yes|no)\n$/, stderr);
            return stdout === "yes\n";
        };
        const regular = 'keep_snapshot "$(snapshot_time)"';

        it("not by a new cluster, nor after a patch release", () => {
            assert.deepEqual([":", `VERSION=1.37.1 ${regular}`].map(isNeeded), [false, false]);
        });

        it("after a CA rotation, until a regular one is taken", () => {
            const rotation = "keep_snapshot before-ca-change; echo new >>etc/kubernetes/pki/etcd/ca.crt";
            const scripts = [rotation, "keep_snapshot before-endpoint-change", regular];
            assert.deepEqual(scripts.map(isNeeded), [true, true, false]);
        });

        it("after a rollback, although one from before the upgrade can be restored", () => {
            assert.ok(isNeeded(`${regular}; VERSION=1.38.0 keep_snapshot before-rollback-1.37.2`));
        });
    });
});
