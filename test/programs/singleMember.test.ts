import { strict as assert } from "node:assert";
import { kubectlPath } from "../../toolchain/locate";
import { HostFolder } from "../support/hostFolder";

/** Static pod from kubeadm, with a user's argument that needs quotes in YAML. */
const staticPod = `apiVersion: v1
kind: Pod
metadata: { name: etcd, namespace: kube-system, labels: { component: etcd, tier: control-plane } }
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - --initial-cluster=m1=https://192.0.2.11:2380
    - '--log-outputs=stderr, default'
    image: registry.k8s.io/etcd:3.6.8-0
    name: etcd
    env:
    - { name: GOMAXPROCS, value: "2" }
  volumes:
  - hostPath: { path: /etc/kubernetes/pki/etcd, type: DirectoryOrCreate }
    name: etcd-certs
  - hostPath: { path: /var/lib/etcd, type: DirectoryOrCreate }
    name: etcd-data
status: {}
`;

describe("single-member etcd", () => {
    const host = new HostFolder();
    after(() => host.remove());

    it("runs with the image, arguments, folders and environment of the static pod", () => {
        host.write("etc/kubernetes/manifests/etcd.yaml", staticPod);
        const script = `
            log_line() { :; }
            kubectl() { "${kubectlPath()}" "$@"; }
            ctr() { printf '%s\\n' "$@"; }
            start_lone_etcd --force-new-cluster
            wait
            cat "${host.path}/lone-etcd.log"`;
        const { stdout, stderr } = host.run(["etcd/single-member"], script);
        assert.equal(stderr, "");
        const bind = (path: string) => ["--mount", `type=bind,src=${path},dst=${path},options=rbind:rw`];
        assert.deepEqual(stdout.trim().split("\n"), [
            ...["--namespace", "k8s.io", "run", "--rm", "--net-host"],
            ...bind("/etc/kubernetes/pki/etcd"),
            ...bind("/var/lib/etcd"),
            ...["--env", "GOMAXPROCS=2", "registry.k8s.io/etcd:3.6.8-0", "kubeadm-ha-lone-etcd"],
            ...["etcd", "--data-dir=/var/lib/etcd", "--initial-cluster=m1=https://192.0.2.11:2380"],
            ...["--log-outputs=stderr, default", "--force-new-cluster"],
        ]);
    });
});
