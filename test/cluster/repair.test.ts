import { strict as assert } from "node:assert";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { deployment } from "../support/lab/deployment";
import { followStatus, on } from "../support/lab/followStatus";
import { cluster, describePart } from "../support/lab/parts";
import { testImage } from "../support/lab/testImage";

const container = (seconds: number) => ({
    name: "it",
    image: testImage,
    command: ["sh", "-c", `sleep ${seconds}; exec busybox httpd -f -p 80`],
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
});

/** Both replicas prefer the node. */
function deploymentOn(node: string, seconds: number, more: object = {}): string {
    const preference = { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] };
    const pod = {
        terminationGracePeriodSeconds: 1,
        tolerations: [{ key: "node-role.kubernetes.io/control-plane" }],
        affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } },
        ...more,
    };
    return deployment(`on-${node}`, { replicas: 2, container: container(seconds), pod });
}

const labelled = { w1: { labels: { "example.com/disk": "ssd" } } };

describePart(
    "a cluster that differs from its stack becomes green by what the product prints",
    { hosts: ["m1", "m2", "m3", "w1"], settings: () => cluster.hostsWith(labelled) },
    () => {
        it("after Nodes were deleted", async () => {
            cluster.kubectl("delete", "node", "w1", "m3");
            const shown = cluster.stack.command("repair", "--dry-run");
            assert.equal(shown.status, 2);
            assert.match(shown.stdout, /m3:\n {2}creates its Node again.*\nw1:\n {2}creates/);
            await followStatus(/m3: it has joined, but the cluster has no Node/);
            cluster.passesVerify();
            await cluster.isSettled();
        });

        it("after kubelet has created a Node again, and a later run can remove the restored label", async () => {
            cluster.kubectl("delete", "node", "w1");
            await on("w1", "systemctl restart kubelet");
            cluster.kubectl("wait", "--for=create", "--for=condition=Ready", "node/w1", "--timeout=120s");
            assert.match(cluster.stack.verify("--wait=5").output, /Node was deleted and created again\n.*repair w1/);
            await followStatus(/red +w1: its pods reach no other node/);
            cluster.passesVerify();
            cluster.upWithHosts({ w1: { labels: { "example.com/other": "yes" } } });
            assert.doesNotMatch(cluster.kubectl("get", "node", "w1", "--show-labels"), /example.com\/disk/);
        });

        it("after files were changed and services stopped, without a failed request", async () => {
            const manifests = "/etc/kubernetes/manifests";
            await on("m2", `echo '# by hand' >>${manifests}/kube-apiserver.yaml; rm ${manifests}/kube-scheduler.yaml`);
            await on("w1", "echo 'maxPods: [' >>/var/lib/kubelet/config.yaml; systemctl disable --now kubelet");
            await on("w1", "sysctl -w net.ipv4.ip_forward=0; echo '# by hand' >>/etc/containerd/config.toml");
            await on("lb", "echo '# by hand' >>/etc/kubeadm-ha/nginx.conf; systemctl stop kubeadm-ha-health-check");
            await cluster.underWrites(() => {
                const { status, stdout, stderr } = cluster.stack.command("repair", "--yes");
                assert.equal(status, 0, stdout + stderr);
            });
            assert.match(await on("w1", "cat /var/lib/kubeadm-ha/before-repair/var/lib/kubelet/config.yaml"), /: \[$/m);
            await cluster.isSettled();
        });

        it("after the database of the first etcd member was damaged", async () => {
            const damage = "dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=64 conv=notrunc";
            await on("m1", `systemctl stop kubelet; pkill -KILL -x etcd; ${damage}; systemctl start kubelet`);
            const unnamed = cluster.stack.command("repair", "--yes");
            assert.match(unnamed.stdout, /cannot repair these.*m1: its etcd member does not answer\n.*repair m1/s);
            await followStatus(/m1: its etcd member does not answer/);
            assert.match(await on("m1", "ls /var/lib/kubeadm-ha/etcd-before-recovery-*/member/snap"), /^db$/m);
            cluster.passesVerify();
            await cluster.isSettled();
        });

        it("after a copy was left among the manifests", async () => {
            const file = "/etc/kubernetes/manifests/kube-scheduler.yaml";
            const change = cluster.kubeadmWith({
                clusterConfiguration: { scheduler: { extraArgs: [{ name: "v", value: "1" }] } },
            });
            await on("m1", `cp ${file} ${file}.bak`);
            cluster.upFails(change, /m1: step prepare failed: .*kube-scheduler\.yaml\.bak defines/);
            await followStatus(/kube-scheduler\.yaml\.bak defines/);
            cluster.up();
            await followStatus();
        });

        it("after a failed removal was taken back", async () => {
            cluster.apply(deploymentOn("m3", 0));
            cluster.apply(
                `{ apiVersion: v1, kind: Pod, metadata: { name: bare }, spec: { nodeName: m3, terminationGracePeriodSeconds: 1, containers: [${JSON.stringify(container(0))}] } }`,
            );
            cluster.kubectl("rollout", "status", "deployment/on-m3", "--timeout=120s");
            cluster.upFails(cluster.hostsWith({ m3: null }), /bare \(no controller\)/);
            cluster.up();
            await followStatus();
            cluster.kubectl("delete", "pod/bare", "deployment/on-m3");
            await cluster.isSettled();
        });

        it("after a replacement has stopped, on the new node and on the old one", async () => {
            cluster.apply(deploymentOn("w1", 0, { nodeSelector: { "kubernetes.io/hostname": "w1" } }));
            cluster.kubectl("rollout", "status", "deployment/on-w1", "--timeout=120s");
            await cluster.lab.up(["w2"]);
            cluster.upFails(cluster.hostsWith({ w1: null, w2: {} }), /No node has left/);
            for (const name of ["w2", "w1"]) {
                await on(name, "systemctl stop kubelet");
                const { stdout, stderr } = cluster.stack.command("repair", name, "--yes");
                assert.equal(await on(name, "systemctl is-active kubelet || true"), "active\n", stdout + stderr);
            }
            cluster.kubectl("delete", "deployment/on-w1");
            cluster.up();
            await followStatus();
            await cluster.isSettled();
        });

        it("after an interrupted round was taken back, beside which no repair runs", async () => {
            cluster.apply(deploymentOn("m1", 25));
            cluster.kubectl("rollout", "status", "deployment/on-m1", "--timeout=120s");
            cluster.change({ maintenance: { generation: 1, packages: "none", reboot: "always" } });
            let refusal: string;
            const engine = cluster.stack.startUp((words) => {
                if (/waits for Deployment default\/on-m1/.test(words) && refusal === undefined) {
                    refusal = cluster.stack.command("repair", "--yes").stderr;
                    engine.kill("SIGKILL");
                }
            });
            await once(engine, "exit");
            cluster.stack.clearInterruptedRun();
            assert.match(refusal, /seems to be in use, so nothing was changed/);
            assert.match(cluster.stack.status().output, /m1: is cordoned.*\n.*run 'pulumi up'/);
            cluster.up({ maintenance: { generation: 0 } });
            await followStatus();
            cluster.kubectl("delete", "deployment/on-m1");
            cluster.passesVerify();
        });

        it("after a master has got another address", async () => {
            const former = cluster.addressOf("m3");
            const host = former.replace(/\d+$/, "77");
            const keys = readFileSync(join(cluster.lab.folder, "known_hosts"), "utf8");
            const hostKey = new RegExp(`${former}\\S* (.*)`).exec(keys)[1];
            const link = (await on("m3", "ip route show default")).trim().split(" ");
            await on(
                "m3",
                `ip address flush dev ${link[4]}; ip address add ${host}/24 dev ${link[4]}; ip route add ${link.slice(0, 5).join(" ")}`,
            );
            cluster.change(cluster.hostsWith({ m3: { host, hostKey } }));
            assert.match(cluster.stack.status().output, /m3: the address of this host cannot be changed/);

            const { output } = cluster.stack.up();
            const advice =
                /run '(.*?)' on it; set 'lost: true' on it, and run 'pulumi up'; then replace that with 'reset: true'/.exec(
                    output,
                );
            assert.ok(advice, output);
            assert.ok(Math.max(...output.match(/running ".*"/g).map(({ length }) => length)) < 130, output);
            await on("m3", advice[1]);
            cluster.noticesLossOf("m3");
            cluster.upWithHosts({ m3: { host, hostKey, lost: true } });
            cluster.upWithHosts({ m3: { host, hostKey, reset: true } });
            await followStatus();
            cluster.passesVerify();
        });
    },
);
