import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

/** Members in the format of etcdctl: m1 votes, m2 was announced but has never started. */
const members = `8e9e05c52164694d, started, m1, https://192.0.2.11:2380, https://192.0.2.11:2379, false
91bc3c398fb3c146, unstarted, , https://192.0.2.12:2380, , true`;

/**
 * Output of a script that uses lib/etcd/members.sh on a host with these addresses. etcdctl is simulated. It removes
 * members if `obeys` is set. Without `answers`, every call fails.
 */
function bash(script: string, addresses: string, { obeys = true, answers = true, advertises = "" } = {}) {
    const host = new HostFolder();
    try {
        host.write("members", `${members}\n`);
        if (advertises) {
            const manifest = `    - --initial-advertise-peer-urls=${advertises}\n`;
            host.write("etc/kubernetes/manifests/etcd.yaml", manifest);
        }
        const { status, stdout, stderr } = host.run(
            ["etcd/members"],
            `
            NODE_NAME=m1 state=$PWD/members
            reported="https://192.0.2.11:2379 is healthy: successfully committed"
            within() { shift && "$@"; }
            timeout() { false; } # no port is open
            hostname() { echo "${addresses} "; }
            etcdctl() {
                ${answers ? "" : "return 1"}
                case "$*" in
                    "member list") echo "$(cat "$state")" ;;
                    "member remove "*) ${obeys ? 'sed -i "/^$3,/d" "$state"' : "return 1"} ;;
                    "endpoint health --cluster") echo "$reported" ;;
                esac
            }
            run() { echo "runs $*" && "$@"; }
            say() { echo "says $*"; }
            die() { echo "dies: $1" && exit 1; }
            ${script}`,
        );
        assert.equal(stderr, "");
        return { status, lines: stdout.split("\n").filter(Boolean) };
    } finally {
        host.remove();
    }
}

describe("etcd member of this host", () => {
    it("is found by its address, even if it has never started", () => {
        assert.deepEqual(bash("own_member_id", "192.0.2.12 10.244.0.1").lines, ["91bc3c398fb3c146"]);
        assert.deepEqual(bash("own_member_id", "192.0.2.11").lines, ["8e9e05c52164694d"]);
        assert.deepEqual(bash("own_member_id", "192.0.2.1").lines, []);
    });

    it("is found by its static pod if its address is on no network interface", () => {
        const advertises = "https://192.0.2.11:2380";
        const listed = bash("own_member_id", "203.0.113.5", { advertises });
        assert.deepEqual(listed.lines, ["8e9e05c52164694d"]);
    });

    it("is not chosen if two members match", () => {
        const { status, lines } = bash("own_member_id", "192.0.2.11 192.0.2.12");
        assert.equal(status, 1);
        assert.match(lines[0], /^dies: more than one etcd member is at this host's addresses or has its name/);
    });

    it("is removed, and the removal is verified", () => {
        const removed = bash("remove_own_member", "192.0.2.12");
        assert.deepEqual(removed, { status: 0, lines: ["runs etcdctl member remove 91bc3c398fb3c146"] });
        assert.deepEqual(bash("remove_own_member", "192.0.2.13"), { status: 0, lines: [] });
        const kept = bash("remove_own_member", "192.0.2.12", { obeys: false });
        assert.equal(kept.status, 1);
        assert.equal(kept.lines.pop(), "dies: the etcd member 91bc3c398fb3c146 could not be removed");
    });

    it("does not count as removed if etcd does not answer", () => {
        const { status, lines } = bash("remove_own_member; echo goes on", "192.0.2.12", { answers: false });
        assert.deepEqual({ status, lines }, { status: 1, lines: [] });
    });
});

describe("etcd quorum without this host's member", () => {
    const three = `a, started, m1, https://192.0.2.11:2380, https://192.0.2.11:2379, false
b, started, m2, https://192.0.2.12:2380, https://192.0.2.12:2379, false
c, started, m3, https://192.0.2.13:2380, https://192.0.2.13:2379, false
d, unstarted, , https://192.0.2.14:2380, , true`;

    function quorum(own: string, ...healthy: string[]): number | null {
        const health = healthy.map((address) => `https://${address}:2379 is healthy`).join("\n");
        const script = `
            echo '${three}' >"$state"
            reported='${health}'
            remove_own_member`;
        return bash(script, own).status;
    }

    it("is checked by the removal itself, and counts only the other voting members", () => {
        assert.equal(quorum("192.0.2.11", "192.0.2.11", "192.0.2.12", "192.0.2.13"), 0);
        assert.equal(quorum("192.0.2.11", "192.0.2.12", "192.0.2.13"), 0);
        assert.equal(quorum("192.0.2.11", "192.0.2.11", "192.0.2.12"), 1);
    });

    it("does not change if this host has no member", () => {
        assert.equal(quorum("192.0.2.19"), 0);
    });
});

describe("etcd member of a lost host", () => {
    it("is removed by its address if it never had a name", () => {
        const { status, lines } = bash("forget_member m2 192.0.2.12", "192.0.2.13");
        assert.deepEqual(lines, ["says removes the etcd member of m2", "runs etcdctl member remove 91bc3c398fb3c146"]);
        assert.equal(status, 0);
    });

    it("needs no removal if neither its name nor its address is listed", () => {
        assert.deepEqual(bash("forget_member m9", "192.0.2.13"), { status: 0, lines: [] });
    });
});
