import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

const needs = { application: true, hosts: ["m1", "w1", "w2"], version: from };

const dropIn = `[Service]
ExecStartPre=/bin/sh -c '! /usr/local/bin/kubelet --version | grep -q v${to}'
`;

describePart("rollback from a kubelet that crashes on a worker with pods", needs, () => {
    it("finishes, and keeps what was written and the application's data", async () => {
        cluster.up(atVersion(to));
        cluster.kubectl("create", "configmap", "since", `--from-literal=version=${to}`);
        const crash = "cat >/etc/systemd/system/kubelet.service.d/90-crash.conf; systemctl daemon-reload";
        await cluster.lab.ssh("w1", `${crash}; ! systemctl restart kubelet`, { stdin: dropIn });
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/w1", "--timeout=120s");

        const output = cluster.up({ ...atVersion(from), upgrade: { rollBackFrom: to } });
        assert.match(output, /w1: is not drained, because its kubelet does not run/);
        assert.deepEqual(cluster.kubeletVersions(), [`v${from}`]);
        assert.equal(cluster.kubectl("get", "configmap", "since", "--output=jsonpath={.data.version}"), to);
        cluster.application.isIntact();
        await cluster.isSettled();
    });
});
