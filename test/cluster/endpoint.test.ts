import { strict as assert } from "node:assert";
import { virtualAddress, withVirtualIp } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";

const single = (name: string) => ({ loadBalancer: { host: cluster.addressOf(name) }, endpoint: undefined });
const at = (name: string) => `${cluster.addressOf(name)}:6443`;

describePart("endpoint of an existing cluster", { hosts: ["m1", "m2", "w1"], settings: () => single("lb") }, () => {
    const name = "api.example.com";
    const old = "/root/old.conf";
    let address: string;

    before(async () => {
        await cluster.lab.up(["lb2", "m3"]);
        address = virtualAddress();
        await cluster.lab.ssh("m1", `cp /etc/kubernetes/admin.conf ${old}`);
    });

    it("stays if the new one does not lead to the masters, and the error names both", async () => {
        cluster.upFails(
            { loadBalancer: undefined, endpoint: at("lb2") },
            /the new endpoint \S+\.9:6443 does not lead to .* set cluster.endpoint back to \S+\.10:6443/s,
        );
        cluster.up(single("lb"));
        await usedBy(at("lb"));
    });

    it("moves away from a load balancer that is down for good", async () => {
        await cluster.lab.crash("lb");
        cluster.up(single("lb2"));
        await usedBy(at("lb2"));
        await cluster.lab.start("lb");
        cluster.up(single("lb"));
        await cluster.lab.ssh("lb2", "/usr/local/lib/kubeadm-ha/step remove-load-balancer </dev/null");
    });

    it("becomes the virtual IP address of two load balancers, without failed requests, if steps are interrupted", async () => {
        cluster.change(withVirtualIp());
        await cluster.underWrites(async () => {
            await cluster.upCutOff("m2", "prepare", "init phase certs apiserver");
            await cluster.upCutOff("m1", "grant-access", "patch daemonset kube-proxy");
            await cluster.upCutOff("m1", "maintain", "init phase certs apiserver");
            await cluster.upCutOff("w1", "maintain", "$ systemctl stop kubelet");
            cluster.stack.upOrThrow();
        });
        await usedBy(`${address}:6443`);
    });

    it("goes back after the step of a worker has failed, before or after it moved", async () => {
        cluster.change({ endpoint: at("lb2") });
        await cluster.upCutOff("w1", "maintain", "$ systemctl start kubelet");
        await cluster.upCutOff("w1", "maintain", "upgrade node phase kubelet-config");
        cluster.up({ endpoint: undefined });
        await usedBy(`${address}:6443`);
    });

    it("becomes a DNS name, without failed requests", async () => {
        for (const host of cluster.hostsOn()) {
            await cluster.lab.ssh(host, `echo ${address} ${name} >>/etc/hosts`);
        }
        cluster.stack.names = { [name]: address };
        await cluster.underWrites(() => cluster.up({ endpoint: `${name}:6443` }));
        await usedBy(`${name}:6443`);
    });

    it("is also answered at its former addresses by a master that joins later", async () => {
        await cluster.add("m3");
        cluster.up();
        const { stdout } = await cluster.lab.ssh(
            "m3",
            "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName",
        );
        for (const one of [name, address, cluster.addressOf("lb")]) {
            assert.ok(stdout.includes(`:${one}`), stdout);
        }
        await cluster.lab.ssh("m1", `for i in 1 2 3 4 5 6; do kubectl --kubeconfig ${old} get nodes || exit 1; done`);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses another virtual IP address while nodes may use the present one", () => {
        cluster.upFails(
            { virtualIp: { address: virtualAddress(101) } },
            /the virtual IP address cannot change from \S+\.100 to \S+\.101 in one run/,
        );
    });

    /** Checks that all nodes are Ready, and that everything in the cluster uses this endpoint. */
    async function usedBy(endpoint: string): Promise<void> {
        assert.equal(cluster.stack.output("endpoint"), endpoint);
        assert.deepEqual(cluster.stack.plan(), []);
        const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
        await cluster.lab.ssh("m1", `${kubectl} wait --for=condition=Ready nodes --all --timeout=180s`);
        const places = [
            ["w1", "cat /etc/kubernetes/kubelet.conf"],
            ["m1", "cat /etc/kubernetes/admin.conf"],
            ["m2", "cat /etc/kubernetes/admin.conf"],
            ["m1", `${kubectl} --namespace kube-system get configmap kube-proxy --output yaml`],
            ["m1", `${kubectl} --namespace kube-public get configmap cluster-info --output yaml`],
        ];
        for (const [host, command] of places) {
            const { stdout } = await cluster.lab.ssh(host, `${command} | sed -n 's/^ *server: //p'`);
            assert.equal(stdout.trim(), `https://${endpoint}`, `${host}: ${command}`);
        }
    }
});
