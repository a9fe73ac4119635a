import { strict as assert } from "node:assert";
import { fillEtcd } from "../support/lab/fullEtcd";
import { cluster, describePart } from "../support/lab/parts";

/** With etcd's default quota of 2 GiB, that is 100 MiB. */
const percent = 5;
/** They then take five minutes, and kubelet gives a pod of etcd four to start. */
const slowLink = `table ip slow {
    chain narrow { limit rate over 360 kbytes/second burst 128 kbytes drop; }
    chain input { type filter hook input priority 0; tcp dport 2380 jump narrow; tcp sport 2380 jump narrow; }
}`;

describePart("a master behind a slow link", { hosts: ["m1"] }, () => {
    it("joins in one run, although its learner needs minutes for etcd's data", async () => {
        await fillEtcd(cluster, "m1", "data", percent);
        await cluster.add("m2");
        await cluster.lab.ssh("m2", "nft --file -", { stdin: slowLink });
        assert.match(cluster.up(), /m2: its etcd member is catching up.*m2: finishes its join/s);
        await cluster.isSettled();
    });
});
