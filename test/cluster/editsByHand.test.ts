import { strict as assert } from "node:assert";
import { usePackage } from "../support/engine/projects";
import { followStatus, on } from "../support/lab/followStatus";
import { cluster, describePart } from "../support/lab/parts";

const manifests = "/etc/kubernetes/manifests";
const accept = "/usr/local/lib/kubeadm-ha/step accept-changes </dev/null";
const bothFolders = /etcd has its data in \/var\/lib\/etcd-moved, and would be started on \/var\/lib\/etcd,/;

// An update from 0.4.0 runs the step that changes control planes.
describePart("edits by hand on the only master", { hosts: ["m1", "w1"], createdBy: "1722078b" }, () => {
    const processes = () => on("m1", "pgrep -l -x 'kubelet|etcd|kube-(apiserver|scheduler|controller)'");
    const secret = (name) => cluster.kubectl("get", "secret", name, "-o=jsonpath={.data.it}");
    const verbose = () => ({ clusterConfiguration: { scheduler: { extraArgs: [{ name: "v", value: "1" }] } } });

    it("survive an update of kubeadm-ha and a pause, which restart neither kubelet nor the control plane", async () => {
        await on("m1", `echo '# mine' >>${manifests}/kube-scheduler.yaml`);
        await moveEtcd("accepted");
        await on("m1", accept);
        const before = await processes();
        usePackage(cluster.stack.folder);
        cluster.change({ network: cluster.config([], []).network });
        cluster.up();
        cluster.upWithHosts({ w1: { paused: true } });
        cluster.upWithHosts({ w1: {} });
        assert.equal(await processes(), before);
        assert.match(await on("m1", `cat ${manifests}/kube-scheduler.yaml`), /# mine/);
    });

    it("stop new settings until etcd's folder is kept, and the other edits are named", async () => {
        cluster.upFails(cluster.kubeadmWith(verbose()), /m1: step prepare failed/, bothFolders);
        await followStatus(/m1: etcd has its data in \/var\/lib\/etcd-moved/);
        const output = cluster.up(cluster.kubeadmWith(verbose()));
        const copy = /reverts any edit by hand of \S+kube-scheduler\.yaml; a copy is in (\S+)/.exec(output);
        assert.ok(copy, output);
        assert.match(await on("m1", `cat ${copy[1]}`), /# mine/);
        assert.equal(secret("accepted"), btoa("accepted"));
        await followStatus();
    });

    it("end green, with the newer Secret, after a move that status has found", async () => {
        const undo = "umount /var/lib/etcd; rm /etc/systemd/system/kubelet.service.d/40-*; systemctl daemon-reload";
        await withoutEtcd(`${undo}; mv /var/lib/etcd-moved/member /var/lib/etcd; rm -r /var/lib/etcd-moved`);
        await on("m1", accept);
        await moveEtcd("newer");
        const { status, stdout } = cluster.stack.command("repair", "--yes");
        assert.notEqual(status, 0);
        assert.match(stdout, bothFolders);
        await followStatus(bothFolders);
        assert.equal(secret("newer"), btoa("newer"));
        assert.equal(cluster.stack.command("snapshot").status, 0);

        await cluster.lab.crash("m1");
        await cluster.lab.start("m1");
        await answers();
        assert.equal(secret("newer"), btoa("newer"));
    });

    it("keep a key that the API server has got", async () => {
        const [ours, mine] = ["kubeadm-ha-encryption", "mine"].map((name) => `/etc/kubernetes/pki/${name}.yaml`);
        const key = `\\1- name: mine\\n\\1  secret: ${btoa("k".repeat(32))}\\n&`;
        await on("m1", `sed '0,/^\\( *\\)- name: /s//${key}/' ${ours} >${mine}`);
        await withoutEtcd(`sed -i 's#${ours}#${mine}#' ${manifests}/kube-apiserver.yaml`);
        cluster.kubectl("create", "secret", "generic", "mine", "--from-literal=it=mine");
        const lost = /would lose encryption keys that it has in \S+mine\.yaml: mine/;
        assert.match(cluster.stack.command("repair", "--yes").stdout, lost);
        cluster.upFails(cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 99 } }), lost);
        assert.equal(secret("mine"), btoa("mine"));
    });
});

/** Copies etcd's data as a person would, and then writes a Secret. */
async function moveEtcd(secret: string) {
    const edit = `sed -i 's#  path: /var/lib/etcd$#&-moved#' ${manifests}/etcd.yaml`;
    await withoutEtcd(`cp -a /var/lib/etcd /var/lib/etcd-moved; ${edit}`);
    cluster.kubectl("create", "secret", "generic", secret, `--from-literal=it=${secret}`);
}

async function withoutEtcd(command: string) {
    const pods = "crictl pods --label tier=control-plane --quiet | xargs crictl --timeout=60s rmp --force";
    await on("m1", `systemctl stop kubelet; ${pods}; ${command}; systemctl start kubelet`);
    await answers();
}

function answers() {
    const healthy = ["6443/readyz", "10257/healthz", "10259/healthz"].map(
        (path) => `curl -skf https://127.0.0.1:${path}`,
    );
    return on("m1", `timeout 240 sh -c 'until ${healthy.join(" && ")}; do sleep 1; done'; sleep 5`);
}
