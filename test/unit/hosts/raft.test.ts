import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("Raft index of an etcd member", () => {
    const host = new HostFolder();
    after(() => host.remove());

    /** Output of the functions in lib/etcd/raft.sh for these metrics. */
    function tellsOf(...metrics: string[]): string {
        const script = `
            raft_metrics() { printf '%s\\n' ${metrics.map((line) => `'${line}'`).join(" ")}; }
            raft_index
            if has_leader; then echo ' leader'; else echo ' none'; fi`;
        const { stdout, stderr } = host.run(["etcd/raft"], script);
        assert.equal(stderr, "");
        return stdout.trim();
    }

    const applied = "etcd_server_proposals_applied_total";
    const committed = "etcd_server_proposals_committed_total";

    it("is the last committed entry", () => {
        assert.equal(tellsOf("etcd_server_has_leader 1", `${applied} 4709`, `${committed} 4711`), "4711 leader");
    });

    it("may be above 2^31", () => assert.equal(tellsOf(`${committed} 5e+09`), "5000000000 none"));

    it("is the last applied entry after a restart without a quorum, also in exponent notation", () => {
        const lines = [`# TYPE ${applied} gauge`, "etcd_server_has_leader 0", `${applied} 1.2345678e+07`];
        assert.equal(tellsOf(...lines, `${committed} 0`), "12345678 none");
    });
});
