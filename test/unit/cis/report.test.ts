import { strict as assert } from "node:assert";
import { controls } from "../../../cli/cis/controls";
import { parseFacts } from "../../../cli/cis/hostFacts";
import { inWords, resultsOf } from "../../../cli/cis/report";
import { cisProfile } from "../../../config/defaults/cisProfile";

describe("checks of the CIS benchmark", () => {
    const master = (name: string, ...lines: string[]) => ({
        name,
        role: "master" as const,
        address: "192.0.2.11",
        answer: parseFacts(lines.join("\n")),
    });
    const resultOf = (number: string, ...lines: string[]) =>
        resultsOf([master("m1", ...lines)]).find((one) => one.number === number);

    it("have each control of the benchmark once, and those that the profile names", () => {
        const numbers = controls.map(({ number }) => number);
        assert.equal(numbers.length, 131);
        assert.equal(new Set(numbers).size, 131);
        const unknown = cisProfile.flatMap((setting) => setting.controls).filter((one) => !numbers.includes(one));
        assert.deepEqual(unknown, []);
    });

    it("say which hosts fail, and why", () => {
        const lines = ["argument\tkube-apiserver\tprofiling\ttrue", "file\t/var/lib/etcd\t755\troot:root"];
        const results = resultsOf([master("m1", ...lines), master("m2", ...lines)]);
        const words = inWords(results, ["1.1.12"]);
        assert.match(words, /^fail {2}1\.2\.15 .*\n +--profiling=true \(m1, m2\)$/m);
        assert.match(words, /^fail {2}1\.1\.11 .*\n +\/var\/lib\/etcd: mode 755 \(m1, m2\)$/m);
        assert.match(words, /^accepted {2}1\.1\.12 /m);
        assert.match(words, /, 1 accepted, /);
    });

    it("compare modes, arguments and fields of kubelet", () => {
        assert.equal(
            resultOf("1.1.1", "file\t/etc/kubernetes/manifests/kube-apiserver.yaml\t400\troot:root")?.result,
            "pass",
        );
        assert.equal(
            resultOf("1.1.1", "file\t/etc/kubernetes/manifests/kube-apiserver.yaml\t640\troot:root")?.result,
            "fail",
        );
        assert.equal(resultOf("1.2.1", "argument\tkube-apiserver\tsecure-port\t6443")?.result, "fail");
        assert.equal(resultOf("2.1", "argument\tkube-apiserver\tsecure-port\t6443")?.result, "none");
        const kubelet = (settings: string) => [
            "file\t/etc/kubernetes/kubelet.conf\t600\troot:root",
            `kubelet\t${Buffer.from(settings).toString("base64")}`,
        ];
        assert.equal(resultOf("4.2.13", ...kubelet("podPidsLimit: 4096"))?.result, "pass");
        assert.equal(resultOf("4.2.13", ...kubelet("podPidsLimit: -1"))?.result, "fail");
        assert.equal(resultOf("4.2.13", "argument\tkubelet\tv\t2")?.result, "none", "a host of an external etcd");
        const anonymous = kubelet("authentication: { anonymous: { enabled: false } }");
        assert.equal(resultOf("4.2.1", ...anonymous)?.result, "pass");
        assert.equal(resultOf("4.2.1", ...anonymous, "argument\tkubelet\tanonymous-auth\ttrue")?.result, "fail");
        assert.equal(resultOf("1.2.1", "argument\tkube-apiserver\tauthentication-config\t/own.yaml")?.result, "manual");
        const withFile = (name: string) => `argument\tkube-apiserver\tauthentication-config\t/files/${name}`;
        assert.equal(resultOf("1.2.1", withFile("kubeadm-ha-authentication.yaml"))?.result, "pass");
        assert.equal(resultOf("1.2.1", withFile("kubeadm-ha-oidc.yaml"))?.result, "fail");
        assert.equal(resultOf("5.1.1")?.result, "manual");
    });
});
