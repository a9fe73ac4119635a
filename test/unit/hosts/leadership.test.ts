import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("handover of etcd's leadership", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    /** @param statuses exit status of each call of curl: 28 is its timeout, and 22 an HTTP error (man curl) */
    function handOver(...statuses: number[]): string[] {
        const script = `
            statuses=(${statuses.join(" ")})
            say() { :; }
            run() { "$@"; }
            sleep() { echo waits; }
            probe_members() { probed_members=$'a m1 voter - - healthy\\nb m2 voter - - healthy'; }
            etcdctl() { if [ "$1" = endpoint ]; then printf '"MemberID" : 10\\n"Leader" : 10\\n'; else echo "$*"; fi; }
            nft() { case $1 in --file) echo blocks ;; delete) echo unblocks ;; esac; }
            curl() { echo transfers; set -- "\${statuses[@]}"; statuses=("\${@:2}"); return "$1"; }
            move_leadership_away || echo fails`;
        const { stdout, stderr } = host.run(["etcd/leadership"], script);
        assert.equal(stderr, "");
        return stdout.trim().split("\n");
    }

    const oneTry = ["blocks", "waits", "transfers", "unblocks", "waits"];

    it("blocks writes only during the transfer, and waits for them afterwards", () => {
        assert.deepEqual(handOver(0), oneTry);
    });

    it("uses etcdctl if etcd has no gRPC gateway", () => {
        assert.deepEqual(handOver(22), ["blocks", "waits", "transfers", "move-leader b", "unblocks", "waits"]);
    });

    it("blocks writes again for another try after a timeout", () => {
        assert.deepEqual(handOver(28, 0), [...oneTry, ...oneTry]);
    });

    it("gives up after three tries", () => {
        assert.deepEqual(handOver(28, 28, 28), [...oneTry, ...oneTry, ...oneTry, "fails"]);
    });
});
