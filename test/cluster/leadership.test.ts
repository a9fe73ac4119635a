import { strict as assert } from "node:assert";
import { type LoadReport, underLoad } from "../support/clients/load";
import { cluster, describePart } from "../support/lab/parts";

const masters = ["m1", "m2", "m3"];
const moves = 30;

/** Moves the leadership with hosts/lib/etcd/leadership.sh. A step stops the leader's API server before; this pauses it. */
const handOver = (overridden: string) => `
    set -euo pipefail
    export STEP_LIB=/usr/local/lib/kubeadm-ha/lib STEP_NAME=hand-over STEP_LOG=/var/log/kubeadm-ha/hand-over.log
    . "$STEP_LIB/etcd/leadership.sh"
    ${overridden}
    curl --silent http://127.0.0.1:2381/metrics | grep '^etcd_server_is_leader 1' || exit 0
    trap 'pkill -CONT kube-apiserver' EXIT
    pkill -STOP kube-apiserver
    move_leadership_away`;

describePart("etcd leadership transfer", { hosts: masters }, () => {
    it("loses none of the writes that members forward to the leader", async () => {
        const byEtcd = lostIn(await underMoves("hold_back_writes() { :; }"));
        const reports = await underMoves("");
        const byUs = lostIn(reports);
        console.log(`      (writes lost in ${moves} hand-overs, by etcd alone and here:`);
        console.log(
            `      at the successor ${byEtcd.successor} : ${byUs.successor}, at others ${byEtcd.other} : ${byUs.other})`,
        );
        assert.ok(byEtcd.successor + byEtcd.other > 0, "the load is too light to lose a write");
        const errors = new Set(reports.flatMap(({ failures }) => failures));
        assert.deepEqual(byUs, { successor: 0, other: 0 }, [...errors].slice(0, 5).join("\n"));
    });

    /**
     * Moves the leadership from m1 to m2 and back in each round. `overridden` is shell code that replaces functions.
     */
    function underMoves(overridden: string): Promise<LoadReport[]> {
        const servers = masters.map((name) => `https://${cluster.lab.host(name).address}:6443`);
        return underLoad(cluster.kubeconfigFile(), servers, async () => {
            for (let round = 0; round < moves / 2; round++) {
                for (const master of masters) {
                    await cluster.lab.ssh(master, "bash -s", { stdin: handOver(overridden) });
                }
            }
            // etcd reports a write that it has dropped after 7 seconds.
            await new Promise((resolve) => setTimeout(resolve, 9000));
        });
    }
});

/** Counts the failed writes by the API server that received them. */
function lostIn([m1, m2, m3]: LoadReport[]): { successor: number; other: number } {
    return { successor: m1.failures.length + m2.failures.length, other: m3.failures.length };
}
