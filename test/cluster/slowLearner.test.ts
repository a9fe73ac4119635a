import { strict as assert } from "node:assert";
import { followStatus, on } from "../support/lab/followStatus";
import { fillEtcd } from "../support/lab/fullEtcd";
import { cluster, describePart } from "../support/lab/parts";
import { labHost } from "../support/lab/userCluster";

/** With etcd's default quota of 2 GiB, that is 120 MiB. */
const percent = 6;
/** They then take six minutes, and kubelet gives a pod of etcd four to start. */
const slowLink = `table ip slow {
    chain narrow { limit rate over 360 kbytes/second burst 128 kbytes drop; }
    chain input { type filter hook input priority 0; tcp dport 2380 jump narrow; tcp sport 2380 jump narrow; }
}`;

describePart("a master behind a slow link", { hosts: ["m1"] }, () => {
    it("keeps its learner in a second run, which needs minutes for etcd's data, and a further master waits", async () => {
        const member = async () => /^\w+(?=,.*, true$)/m.exec(await cluster.etcdctl("m1", "member list"))?.[0];
        await fillEtcd(cluster, "m1", "data", percent);
        await cluster.add("m2");
        await cluster.lab.ssh("m2", "nft --file -", { stdin: slowLink });
        await cluster.upCutOff(labHost("m2"), "join", "waits until its etcd member has caught up");
        const learner = await member();
        await cluster.add("m3");
        const output = cluster.up();
        assert.match(output, /m2: continues its join.*m2: its etcd member is catching up/s);
        assert.match(await on("m3", "cat /var/log/kubeadm-ha/join.log"), /etcd member of another host has caught up/);
        assert.match(await cluster.etcdctl("m1", "member list"), new RegExp(`^${learner}, started, m2,`, "m"));
        await cluster.isSettled();
    });

    it("shows an edit by hand from the time of a snapshot, and repairs it", async () => {
        const file = "/etc/sysctl.d/90-kubeadm-ha.conf";
        const snapshot = "/usr/local/lib/kubeadm-ha/step snapshot </dev/null";
        await cluster.lab.ssh("m1", `${snapshot} 2>&1 | { read -r _; echo '# mine' >>${file}; cat; }`);
        await followStatus(/m1: .*90-kubeadm-ha\.conf/);
        assert.doesNotMatch(await on("m1", `cat ${file}`), /# mine/);
    });
});
