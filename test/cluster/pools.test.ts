import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";

const runtime = (name) => ({
    plugins: {
        "io.containerd.cri.v1.runtime": {
            containerd: {
                runtimes: { [name]: { runtime_type: "io.containerd.runc.v2", options: { SystemdCgroup: true } } },
            },
        },
    },
});
const pool = (name, maxPods, more = {}) => ({
    labels: { pool: name },
    taints: [{ key: name, effect: "NoSchedule" as const }],
    kubeletConfiguration: { maxPods },
    containerd: runtime(name),
    ...more,
});

describePart(
    "pools, in a cluster whose API servers have another port",
    { hosts: ["m1", "m2", "w1", "w2"], creates: true },
    () => {
        const withGpu = (maxPods, more = {}) => ({
            pools: { gpu: pool("gpu", maxPods, more), small: pool("small", 20) },
        });
        const on = async (host, command) => (await cluster.lab.ssh(host, command)).stdout.trim();
        const processes = (...hosts) =>
            Promise.all(hosts.map((host) => on(host, "pgrep -x 'kubelet|containerd|kube-apiserver'")));
        const changed = {
            kubeletExtraArgs: [{ name: "v", value: "2" }],
            taints: [{ key: "new", effect: "NoSchedule" }],
        };

        async function has(name, maxPods, ofPool, taints): Promise<void> {
            cluster.kubectl("wait", `node/${name}`, `--for=jsonpath={.status.capacity.pods}=${maxPods}`);
            const { metadata, spec } = JSON.parse(cluster.kubectl("get", "node", name, "-o=json"));
            const keys = spec.taints.map(({ key }) => key).filter((key) => !key.startsWith("node.kubernetes.io/"));
            const runtimes = Object.keys(JSON.parse(await on(name, "crictl info")).config.containerd.runtimes);
            assert.deepEqual(
                [metadata.labels.pool, keys.sort(), runtimes.sort()],
                [ofPool, taints, [ofPool, "runc"].sort()],
            );
        }

        it("gives each worker the settings of its pool, and the load balancers on the masters port 6443", async () => {
            const address = cluster.addressOf("m1").replace(/\d+$/, "100");
            cluster.upWithHosts(
                { w1: { pool: "gpu" }, w2: { pool: "small" } },
                {
                    ...withGpu(30),
                    ...cluster.kubeadmWith({ bindPort: 6444 }),
                    loadBalancer: undefined,
                    virtualIp: { address },
                },
            );
            await cluster.isSettled();
            await has("w1", 30, "gpu", ["gpu"]);
            await has("w2", 20, "small", ["small"]);
            assert.equal(cluster.stack.output("endpoint"), `${address}:6443`);
            assert.match(await on("m2", "pgrep -a kube-apiserver"), /--secure-port=6444/);
            cluster.passesVerify();
            assert.doesNotMatch(cluster.stack.command("status").stdout, /^red/m);
        });

        it("restarts only the nodes of a changed pool, and changes only its changed taints", async () => {
            cluster.kubectl("taint", "node", "w1", "w2", "foreign:NoSchedule");
            cluster.kubectl("taint", "node", "w2", "small-");
            const before = await processes("m1", "m2", "w2");
            cluster.up(withGpu(40, changed));
            await has("w1", 40, "gpu", ["foreign", "new"]);
            await has("w2", 20, "small", ["foreign"]);
            assert.match(await on("w1", "pgrep -a kubelet"), /--node-ip=.* --v=2/);
            assert.deepEqual(await processes("m1", "m2", "w2"), before);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("rolls a bad value back", async () => {
            const bad = {
                kubeletExtraArgs: [{ name: "v", value: "loud" }],
                taints: [{ key: "out", effect: "NoExecute" }],
            };
            cluster.upFails(withGpu(50, bad), /the previous ones are restored/, /on w1 .* ignores disruption budgets/);
            assert.match(await on("w1", "pgrep -a kubelet"), /--v=2/);
            await has("w1", 40, "gpu", ["foreign", "new"]);
        });

        it("moves a worker to another pool", async () => {
            cluster.upWithHosts({ w1: { pool: "small" } });
            await has("w1", 20, "small", ["foreign", "small"]);
            assert.doesNotMatch(await on("w1", "pgrep -a kubelet"), /--v=/);
            assert.deepEqual((await on("w1", "cat /var/lib/kubelet/kubeadm-flags.env")).match(/taints=[^ "]*/g), [
                "taints=small=:NoSchedule",
            ]);
        });

        it("keeps the port when the control plane changes and a master leaves, and refuses another one", async () => {
            cluster.upFails(
                cluster.kubeadmWith({ bindPort: 6445 }),
                /bindPort cannot be changed: the cluster has 6444/,
            );
            cluster.upWithHosts({ m2: null });
            cluster.up(
                cluster.kubeadmWith({
                    clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "2h" }] } },
                }),
            );
            assert.match(await on("m1", "pgrep -a kube-apiserver"), /(?=.*--secure-port=6444)(?=.*--event-ttl=2h)/);
            await cluster.isSettled();
        });

        it("refuses a new argument beside a copy of the manifest, until the advice of status is followed", async () => {
            // kubelet restarts the API server when the copy comes, and when it goes.
            const withRestart = (command) =>
                on(
                    "m1",
                    `old=$(pgrep -x kube-apiserver); ${command} || exit
                    for _ in $(seq 60); do [ "$(pgrep -x kube-apiserver)" = "$old" ] || break; sleep 1; done
                    for _ in $(seq 120); do kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz && exit; sleep 1; done
                    exit 1`,
                );
            const file = "/etc/kubernetes/manifests/kube-apiserver.yaml";
            const change = cluster.kubeadmWith({
                clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "3h" }] } },
            });
            await withRestart(`cp ${file} ${file}.bak`);
            const { stdout } = cluster.stack.command("status");
            assert.match(stdout, /^red .*kube-apiserver\.yaml\.bak defines/m);
            assert.doesNotMatch(stdout, /accept-changes/);
            cluster.upFails(change, /kube-apiserver\.yaml\.bak defines/);
            await withRestart(/'(mv [^']+)'/.exec(stdout)?.[1]);
            cluster.up(change);
            assert.match(await on("m1", "pgrep -a kube-apiserver"), /--event-ttl=3h/);
        });
    },
);
