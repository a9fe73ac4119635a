import { strict as assert } from "node:assert";
import { merge } from "../../config/defaults/merge";
import { ownAuditLog } from "../support/configs/auditLog";
import { cluster, describePart } from "../support/lab/parts";

const wanted = merge(ownAuditLog("Metadata"), {
    clusterConfiguration: {
        apiServer: { certSANs: ["api.example.com"] },
        controllerManager: { extraArgs: [{ name: "node-monitor-grace-period", value: "39s" }] },
        etcd: {
            local: {
                extraArgs: [{ name: "snapshot-count", value: "5000" }],
                peerCertSANs: ["peer.example.com"],
                serverCertSANs: ["etcd.example.com"],
            },
        },
    },
    kubeletConfiguration: { maxPods: 99 },
    kubeProxyConfiguration: { metricsBindAddress: "127.0.0.1:10249" },
    patches: { "kube-scheduler+merge.yaml": 'metadata: { annotations: { example.com/patched: "yes" } }\n' },
});

describePart("changing settings of an existing cluster", { application: true }, () => {
    let original: typeof cluster.settings;
    before(() => {
        original = cluster.settings;
    });
    const withKubeadm = (more) => ({ kubeadm: merge(cluster.settings.kubeadm, more) });
    const withContainerd = (more) => ({ containerd: merge(cluster.settings.containerd, more) });
    const nodes = () => [...cluster.masters, ...cluster.workers];

    it("applies kubeadm settings to every node in one run, while the application serves", async () => {
        await cluster.application.serves(() => cluster.up({ audit: "none", ...withKubeadm(wanted) }));
        await cluster.isSettled();
        for (const master of cluster.masters) {
            const { stdout } = await cluster.lab.ssh(master, "cat /etc/kubernetes/manifests/*.yaml");
            assert.match(stdout, /--audit-log-path=\/var\/log\/audit\/audit\.log/, master);
            assert.match(stdout, /--node-monitor-grace-period=39s/, master);
            assert.match(stdout, /--snapshot-count=5000/, master);
            assert.match(stdout, /example\.com\/patched: "yes"/, master);
            const running = await cluster.lab.ssh(master, "pgrep --full --list-full '^(kube-apiserver|etcd) '");
            assert.match(running.stdout, /--audit-log-path/, master);
            assert.match(running.stdout, /--snapshot-count=5000/, master);
            for (const [port, name] of [
                [6443, "api.example.com"],
                [2379, "etcd.example.com"],
                [2380, "peer.example.com"],
            ]) {
                const shown = await cluster.lab.ssh(
                    master,
                    `openssl s_client -connect $(hostname -I | cut -d' ' -f1):${port} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName`,
                );
                assert.match(shown.stdout, new RegExp(`DNS:${name}`), master);
            }
            assert.deepEqual(await auditedLevels(master), ["Metadata"], master);
        }
        for (const node of nodes()) {
            assert.equal(cluster.kubectl("get", "node", node, "--output=jsonpath={.status.capacity.pods}"), "99", node);
        }
        const kept = cluster.kubectl("--namespace=kube-system", "get", "configmaps", "--output=yaml");
        assert.match(kept, /audit-log-path/);
        assert.match(kept, /maxPods: 99/);
        assert.match(kept, /metricsBindAddress: 127\.0\.0\.1:10249/);
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "daemonset/kube-proxy", "--timeout=180s");
    });

    it("warns about expiring certificates as early as configured", () => {
        cluster.change({ certificates: { warnBeforeDays: 4000 } });
        assert.deepEqual(cluster.stack.plan(), []);
        assert.match(cluster.stack.planAsDiff(), /warning: the CA of Kubernetes expires at 20.*Z \(in 36\d\d days\)/);
    });

    it("applies changes in a file that an argument refers to", async () => {
        cluster.up(withKubeadm(ownAuditLog("Request")));
        assert.equal((await auditedLevels("m1")).at(-1), "Request");
    });

    it("restores the previous kubelet settings if kubelet fails", async () => {
        cluster.upFails(
            withKubeadm({ kubeletConfiguration: { iptablesDropBit: 99 } }),
            /m1: step maintain failed: kubelet does not run with the configured settings/,
            /iptablesDropBit \(--iptables-drop-bit\) 99 must be between 0 and 31/,
        );
        await cluster.consistsOf(cluster.masters, cluster.workers);
    });

    it("changes containerd settings without failed requests, and does not restart the control plane", async () => {
        const processes = () => cluster.lab.ssh("m1", "pgrep '^(etcd|kube-(apiserver|scheduler|controller))'");
        const before = await processes();
        await cluster.underClients(() => cluster.up(withContainerd({ grpc: { max_recv_message_size: 16_777_217 } })));
        await assertContainerdSettings();
        assert.deepEqual(await processes(), before);
        const { stdout } = await cluster.lab.ssh("m1", "tail -n 30 /var/log/kubeadm-ha/maintain.log");
        assert.match(stdout, /runs Kubernetes [\d.]+, as configured/);
    });

    it("restores the previous containerd settings if containerd starts, but pods do not", async () => {
        const containerd = { runtimes: { runc: { options: { BinaryName: "/nowhere/runc" } } } };
        cluster.upFails(
            withContainerd({ plugins: { "io.containerd.cri.v1.runtime": { containerd } } }),
            /m1: step maintain failed: containerd does not run with the configured settings/,
        );
        await cluster.consistsOf(cluster.masters, cluster.workers);
        await assertContainerdSettings();
    });

    it("finishes an interrupted change in the next run, and leaves nothing behind", async () => {
        const kubeadm = merge(original.kubeadm, { kubeletConfiguration: { maxPods: 88 } });
        cluster.change({ kubeadm, certificates: original.certificates });
        await cluster.upCutOff("m1", "maintain", "$ systemctl start kubelet");
        cluster.up();
        await cluster.isSettled();
        for (const host of nodes()) {
            const { stdout } = await cluster.lab.ssh(host, "ls /var/lib/kubeadm-ha/before-change; nft list tables");
            assert.doesNotMatch(stdout, /manifests|kubelet\.yaml|kubeadm_ha/, host);
            const { stdout: running } = await cluster.lab.ssh(host, "cat /var/lib/kubelet/config.yaml");
            assert.match(running, /maxPods: 88/, host);
        }
    });

    async function assertContainerdSettings(): Promise<void> {
        for (const host of nodes()) {
            const { stdout } = await cluster.lab.ssh(
                host,
                "grep -E 'max_recv|nowhere' /etc/containerd/kubeadm-ha.toml",
            );
            assert.equal(stdout.trim(), "max_recv_message_size = 16777217", host);
        }
    }

    /** Audit levels of a master's last requests, such as "Metadata" or "Request", without repetitions in a row. */
    async function auditedLevels(master: string): Promise<string[]> {
        const { stdout } = await cluster.lab.ssh(
            master,
            'tail -n 5 /var/log/audit/audit.log | grep -o \'"level":"[A-Za-z]*"\' | cut -d\'"\' -f4 | uniq',
        );
        return stdout.trim().split("\n");
    }
});
