import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

const roles = ["master", "worker", "etcd"];
const owners = ["none", "ours", "other", "foreign", "adoptable"];
const memberships = ["none", "joining", "joined", "unregistered", "half-removed", "removed", "unknown"];
const steps = ["prepare", "found", "join", "leave", "adopt", "found-etcd", "join-etcd", "leave-etcd"];

/** Owner, membership, roles; then the actions of: prepare, prepare with reset, found, join, leave, adopt. */
const table = `
none      none         all           proceed               proceed              proceed        proceed               skip    skip
ours      none         all           proceed               proceed              proceed        proceed               skip    skip
ours      joining      all           proceed               proceed              proceed        proceed               proceed skip
ours      joined       all           proceed               proceed              keep           keep                  proceed keep
ours      unknown      all           proceed               proceed              keep           keep                  proceed keep
ours      unregistered worker        proceed               register             keep           register              proceed keep
ours      unregistered master        proceed               refuse-unregistered  keep           refuse-unregistered   proceed keep
ours      half-removed master        proceed               delete-node-and-wipe keep           refuse-half-removed   proceed keep
ours      removed      master,worker proceed               wipe                 keep           refuse-removed        proceed keep
ours      removed      etcd          refuse-removed-member wipe                 keep           refuse-removed-member proceed keep
other     none         all           refuse-other          wipe                 refuse-other   refuse-other          skip    refuse-other
other     joined       all           refuse-other          refuse-living        refuse-other   refuse-other          skip    refuse-other
other     removed      all           refuse-other          wipe                 refuse-other   refuse-other          skip    refuse-other
other     unknown      all           refuse-other          refuse-other         refuse-other   refuse-other          skip    refuse-other
foreign   none         all           refuse-foreign        wipe                 refuse-foreign refuse-foreign        skip    skip
adoptable unknown      master,worker proceed               proceed              refuse-foreign adopt                 skip    adopt`;

describe("what a step does in a state of the host", () => {
    /** By "STEP ROLE OWNER MEMBERSHIP RESET". */
    let actions: Record<string, string>;

    before(() => {
        const host = new HostFolder();
        const cases = [steps, roles, owners, memberships, ["no", "yes"]].map((words) => `{${words}}`).join("' '");
        // Without a PATH, the decision can start no program.
        const script = `PATH=; for one in ${cases}; do printf %s= "$one"; action_for $one; done`;
        const { stdout, stderr } = host.run(["node/state"], script);
        host.remove();
        assert.equal(stderr, "");
        actions = Object.fromEntries(
            stdout
                .trim()
                .split("\n")
                .map((line) => line.split("=")),
        );
    });

    for (const row of table.trim().split("\n")) {
        const [owner, membership, names, prepare, prepareWithReset, ...others] = row.split(/ +/);
        it(`owner ${owner}, membership ${membership}: ${names}`, () => {
            for (const role of names === "all" ? roles : names.split(",")) {
                const suffix = role === "etcd" ? "-etcd" : "";
                const columns = ["prepare", `found${suffix}`, `join${suffix}`, `leave${suffix}`, "adopt"];
                const decided = (reset: string): string[] =>
                    columns.map((step) => actions[`${step} ${role} ${owner} ${membership} ${reset}`]);
                assert.deepEqual(decided("no"), [prepare, ...others]);
                assert.deepEqual(decided("yes"), [prepareWithReset, ...others]);
            }
        });
    }

    it("wipes only in prepare with 'reset: true', and never a host that is or may be a member", () => {
        for (const wiped of Object.keys(actions).filter((one) => actions[one].includes("wipe"))) {
            assert.match(wiped, /^prepare \w+ \w+ (none|half-removed|removed) yes$/);
        }
    });
});
