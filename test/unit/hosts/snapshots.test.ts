import { strict as assert } from "node:assert";
import { withLibraries } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../../support/hostFolder";

describe("a snapshot of etcd on a host", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, withLibraries(["lib/etcd/snapshots.sh"]));
        host.write("var/lib/etcd/member/snap/db", "data");
        host.write("etc/kubernetes/pki/etcd/ca.crt", "CA");
    });
    afterEach(() => host.remove());

    // A power loss may empty each file that was not synced, as lab/host/pull-plug.sh does.
    // Source: ext4(5), auto_da_alloc
    const disk = `sync() { stat --format %i "\${@: -1}" >>synced; }
        lose_power() {
            for file in "$snapshots"/*; do grep -qx "$(stat --format %i "$file")" synced || : >"$file"; done
        }`;
    const etcd = `etcdctl() { if [ "$1" = snapshot ]; then echo "$DATA" >"$3"; fi; }
        for name in refuse_moved_data end_temporary_etcd make_room in_member kubelet list_members snapshot_program; do
            eval "$name() { :; }"
        done`;
    const run = (script: string, DATA = "") =>
        host.run(["etcd/snapshots"], `${disk}\n${etcd}\n${script}`, { env: { DATA } });

    /** Each snapshot that a user could choose, with its data. */
    const listed = () =>
        run(`for name in $(list_snapshots | cut -f1 | cut -d= -f2); do
            if is_whole "$snapshots/$name"; then cat "$snapshots/$name.db"; else echo damaged; fi
        done`).stdout.trim();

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

    it("is not listed with the description of another one, wherever its replacement stops", () => {
        for (const renames of [0, 1]) {
            run("keep_snapshot before-ca-change", "first");
            const stops = `left=${renames}; mv() { ((left--)) || exit 1; command mv "$@"; }`;
            assert.notEqual(run(`${stops}; keep_snapshot before-ca-change`, "second").status, 0);
            assert.notEqual(listed(), "damaged");
        }
        run("keep_snapshot before-ca-change", "second");
        assert.equal(listed(), "second");
    });
});
