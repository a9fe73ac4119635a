import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

const members = (third: string) =>
    `probed_members=$'a m1 voter - - healthy\\nb m2 voter - - healthy\\nc m3 voter - - ${third}'`;

describe("handover of etcd's leadership", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    /**
     * @param statuses exit status of each call of curl: 28 is its timeout, and 22 an HTTP error (man curl)
     * @param probed shell code that replaces probe_members
     */
    function handOver(statuses: number[], probed = members("healthy")): string[] {
        const script = `
            statuses=(${statuses.join(" ")})
            say() { :; }
            run() { "$@"; }
            sleep() { echo waits; }
            probe_members() { ${probed}; }
            etcdctl() { if [ "$1" = endpoint ]; then printf '"MemberID" : 10\\n"Leader" : 10\\n'; else echo "$*"; fi; }
            nft() { case $1 in --file) grep -q '^flush' && echo 'blocks m2' || echo blocks ;; delete) echo unblocks ;; esac; }
            curl() { echo transfers; set -- "\${statuses[@]}"; statuses=("\${@:2}"); return "$1"; }
            move_leadership_away || echo fails`;
        const { stdout, stderr } = host.run(["etcd/leadership"], script);
        assert.equal(stderr, "");
        return stdout.trim().split("\n");
    }

    const oneTry = ["blocks", "waits", "blocks m2", "waits", "transfers", "unblocks", "waits"];
    const sparingSuccessor = ["blocks", "waits", "transfers", "unblocks", "waits"];

    it("blocks writes only during the transfer, and waits for them afterwards", () => {
        assert.deepEqual(handOver([0]), oneTry);
    });

    it("uses etcdctl if etcd has no gRPC gateway", () => {
        assert.deepEqual(handOver([22]), [...oneTry.slice(0, -2), "move-leader b", "unblocks", "waits"]);
    });

    it("blocks writes again for another try after a timeout", () => {
        assert.deepEqual(handOver([28, 0]), [...oneTry, ...oneTry]);
    });

    it("spares a successor that needs this member's vote", () => {
        assert.deepEqual(handOver([0], members("dead")), sparingSuccessor);
    });

    it("fails if etcd does not answer after a failed transfer", () => {
        const once = `[ ! -v probed ] && probed=yes && ${members("healthy")}`;
        assert.deepEqual(handOver([28], once), [...oneTry, "fails"]);
    });

    it("spares the successor in the third try, and then gives up", () => {
        assert.deepEqual(handOver([28, 28, 28]), [...oneTry, ...oneTry, ...sparingSuccessor, "fails"]);
    });
});
