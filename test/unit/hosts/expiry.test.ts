import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a host without openssl", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    const withoutOpenssl = `mkdir bin; ln -s $(type -P date mkdir sed sort) bin; PATH=$PWD/bin; ETCD=stacked`;

    for (const [library, call] of [
        ["certificates/renewal", "first_end"],
        ["node/kubelet", "mend_kubelet_certificate"],
    ]) {
        it(`is told to install it, and its certificates are not blamed: ${call}`, () => {
            host.write("etc/kubernetes/pki/apiserver.crt", "");
            const { status, stderr } = host.run([library], `${withoutOpenssl}; ${call}`);
            assert.deepEqual([status, stderr], [1, ""]);
            assert.match(host.read("run/kubeadm-ha/reason-test"), /^openssl is missing on this host.*\ninstall it, /);
        });
    }
});
