import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("whether external etcd has removed a host's member", () => {
    /** @param answers how many requests for /health succeed before the rest fails */
    function isRemoved(answers: number, log: string) {
        const host = new HostFolder();
        const { stdout, stderr } = host.run(
            ["etcd/external-member"],
            `is_member() { true; }
            left=${answers}
            curl() { ((left-- > 0)); }
            crictl() { :; }
            xargs() { echo "${log}"; }
            if is_removed_member; then echo yes; else echo no; fi`,
        );
        host.remove();
        assert.equal(stderr, "");
        return stdout.trim();
    }

    it("is true if etcd's log says so", () =>
        assert.equal(isRemoved(0, "the member has been permanently removed from the cluster"), "yes"));

    it("is not true of a member that misses a request, for example in an election", () =>
        assert.equal(isRemoved(1, ""), "no"));
});
