import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

const needs = { application: true, hosts: ["m1", "w1", "w2"], version: from };

const isNewer = `/usr/local/bin/kubelet --version | grep -q v${to}`;

const dropIn = `[Service]
ExecStartPre=/bin/sh -c '! ${isNewer}'
`;

/** Source of the error's form: containernetworking/cni, SPEC.md */
const brokenPlugin = `#!/bin/sh
if [ "$CNI_COMMAND" = ADD ] && ${isNewer}; then echo '{"code": 999, "msg": "no network"}'; exit 1; fi
exec /opt/bridge
`;

const onHost = async (host: string, command: string): Promise<string> => (await cluster.lab.ssh(host, command)).stdout;

describePart("rollback from a kubelet that crashes, while new pods get no network", needs, () => {
    const failures: string[] = [];

    /** Returns the run's output. */
    async function upUnderClient(changes: Parameters<typeof cluster.up>[0]): Promise<string> {
        let output = "";
        const asked = await cluster.application.isAsked(() => {
            output = cluster.up(changes);
        });
        failures.push(...asked.failures);
        return output;
    }

    it("finishes, takes the broken worker first, and keeps what was written and the application's data", async () => {
        cluster.up(atVersion(to));
        cluster.kubectl("create", "configmap", "since", `--from-literal=version=${to}`);
        for (const host of needs.hosts) {
            const replace = "cd /opt/cni/bin; mv bridge /opt; cat >bridge; chmod +x bridge";
            await cluster.lab.ssh(host, replace, { stdin: brokenPlugin });
        }
        const crash = "cat >/etc/systemd/system/kubelet.service.d/90-crash.conf; systemctl daemon-reload";
        await cluster.lab.ssh("w2", `${crash}; ! systemctl restart kubelet`, { stdin: dropIn });
        cluster.kubectl("wait", "--for=condition=Ready=Unknown", "node/w2", "--timeout=120s");

        const output = await upUnderClient({ ...atVersion(from), upgrade: { rollBackFrom: to } });
        assert.match(output, /the rollback goes on without coredns: .*no network/);
        assert.doesNotMatch(output, /CoreDNS and kube-proxy are as configured/);
        assert.match(output, /w2: is not drained, because its kubelet does not run/);
        assert.match(output, /w1 goes back without a drain, because new pods do not start/);
        const endOf = async (host: string) => Number(await onHost(host, "stat -c %Y /var/lib/kubeadm-ha/last-upgrade"));
        assert.ok((await endOf("w2")) < (await endOf("w1")));
        assert.deepEqual(cluster.kubeletVersions(), [`v${from}`]);
        assert.equal(cluster.kubectl("get", "configmap", "since", "--output=jsonpath={.data.version}"), to);
        cluster.application.isIntact();
        await cluster.isSettled();
    });

    it("then drains a worker for a static CPU manager, and again to end that", async () => {
        cluster.change({ upgrade: {}, ...cluster.hostsWith({ w2: { pool: "pinned" } as object }) });
        for (const cpuManagerPolicy of ["static", "none"]) {
            const kubeletConfiguration = { cpuManagerPolicy, reservedSystemCPUs: "0" };
            const output = await upUnderClient({ pools: { pinned: { kubeletConfiguration } } });
            assert.match(output, /This run drains w2, because/);
            assert.deepEqual([...new Set(output.match(/(?<=drains the node )\w+/g))], ["w2"]);
            assert.match(await onHost("w2", "cat /var/lib/kubelet/cpu_manager_state"), RegExp(`"${cpuManagerPolicy}"`));
            assert.equal(cluster.kubectl("get", "node/w2", "--output=jsonpath={.spec.unschedulable}"), "");
        }
        await cluster.isSettled();
    });

    it("has answered all requests to the application meanwhile", () => assert.deepEqual(failures, []));
});
