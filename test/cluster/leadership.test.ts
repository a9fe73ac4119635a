import { strict as assert } from "node:assert";
import { type LoadReport, underLoad } from "../support/clients/load";
import { LabCluster } from "../support/lab/labCluster";

const moves = 30;

/** Prepares a leadership transfer with hosts/lib/etcd/leadership.sh. Unlike in a step, clients still send requests. */
const handOver = `
    set -euo pipefail
    export STEP_LIB=/usr/local/lib/kubeadm-ha/lib STEP_NAME=hand-over STEP_LOG=/var/log/kubeadm-ha/hand-over.log
    . "$STEP_LIB/core/say.sh"
    . "$STEP_LIB/etcd/etcd.sh"
    . "$STEP_LIB/etcd/leadership.sh"`;

describe("etcd leadership transfer @long", function () {
    this.timeout(900_000);

    const masters = ["m1", "m2", "m3"];
    let cluster: LabCluster;

    before(async () => {
        cluster = new LabCluster("leader");
        await cluster.lab.up(["lb", ...masters]);
        cluster.stack.configure({ cluster: cluster.config(masters, []) });
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    it("loses no write that a member forwards to the leader", async () => {
        const byEtcd = lostIn(await underMoves("hold_back_writes() { :; }"));
        const byUs = lostIn(await underMoves(""));
        console.log(`      (writes lost in ${moves} hand-overs, by etcd alone and here:`);
        console.log(
            `      at the successor ${byEtcd.successor} : ${byUs.successor}, at others ${byEtcd.other} : ${byUs.other})`,
        );
        assert.deepEqual(byUs, { successor: 0, other: 0 });
    });

    /**
     * Moves the leadership from m1 to m2 and back in each round. `overridden` is shell code that replaces functions.
     */
    function underMoves(overridden: string): Promise<LoadReport[]> {
        const servers = masters.map((name) => `https://${cluster.lab.host(name).address}:6443`);
        return underLoad(cluster.kubeconfigFile(), servers, async () => {
            for (let round = 0; round < moves / 2; round++) {
                for (const master of masters) {
                    await cluster.lab.ssh(master, "bash -s", {
                        stdin: `${handOver}\n${overridden}\nmove_leadership_away`,
                    });
                }
            }
            // etcd reports a write that it has dropped after 7 seconds.
            await new Promise((resolve) => setTimeout(resolve, 9000));
        });
    }
});

/**
 * Counts the lost writes by the API server that received them. A leader reports a dropped write at once, so it can be
 * repeated.
 */
function lostIn([m1, m2, m3]: LoadReport[]): { successor: number; other: number } {
    const timedOut = ({ failures }: LoadReport) =>
        failures.filter((words) => words.includes("request timed out")).length;
    return { successor: timedOut(m1) + timedOut(m2), other: m3.failures.length };
}
