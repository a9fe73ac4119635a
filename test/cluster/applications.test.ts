import { strict as assert } from "node:assert";
import { codeBelow } from "../support/docs";
import { deployment } from "../support/lab/deployment";
import { watchingAvailable } from "../support/lab/guardedDeployment";
import { cluster, describePart } from "../support/lab/parts";
import { atVersion, from, to } from "../support/lab/upgradeCluster";

/** @param seconds until its pods are ready */
function server(name: string, replicas: number, seconds: number, pod: object = {}): string {
    const container = {
        name: "server",
        command: ["sh", "-c", `sleep ${seconds} && exec busybox httpd -f -p 8080`],
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 3 },
    };
    return `${deployment(name, { replicas, container, pod: { ...pod, terminationGracePeriodSeconds: 1 } })}---\n`;
}

const webhook = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: policy }
webhooks:
  - name: policy.example.com
    clientConfig: { service: { namespace: default, name: missing } }
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-flannel } }
    rules: [{ apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE] }]
    sideEffects: None
    admissionReviewVersions: [v1]
`;

describePart("applications", { version: from, application: true }, () => {
    const cordoned = () =>
        cluster.kubectl("get", "nodes", "-o=jsonpath={.items[?(@.spec.unschedulable)].metadata.name}");

    it("stay up in an upgrade, which passes an operator that tolerates the cordon, and keeps DNS zones", async () => {
        const operator = {
            nodeSelector: { "kubernetes.io/hostname": "w1" },
            tolerations: [{ effect: "NoSchedule", operator: "Exists" }],
        };
        const workloads = cluster.manifest("workloads", server("slow", 2, 40) + server("operator", 1, 0, operator));
        const [zones] = codeBelow("docs/addons.md", "DNS zones and forwarders", "yaml");
        cluster.up({ addons: [cluster.manifest("zones", zones), { ...workloads, waitSeconds: 180 }] });
        assert.match(
            await staysUp(atVersion(to), "w1"),
            /waits for .*Deployment default\/slow \(1 of 2 ready, starting\)/,
        );
        cluster.application.isIntact();
        assert.equal(cordoned(), "");
        assert.match(cluster.kubectl("get", "-n=kube-system", "configmap/coredns", "-o=yaml"), /corp\.example\.com/);
        cluster.passesVerify();
    });

    it("stay up in a round of reboots, which stops while a network agent does not return", async () => {
        const flannel = (...args) => cluster.kubectl("--namespace=kube-flannel", ...args);
        const configure = (text) =>
            flannel("patch", "configmap/kube-flannel-cfg", "-p", JSON.stringify({ data: { "net-conf.json": text } }));
        const intact = flannel("get", "configmap/kube-flannel-cfg", "-o=jsonpath={.data.net-conf\\.json}");
        configure("broken");
        cluster.change({ maintenance: { generation: 1, packages: "none", reboot: "always" } });
        await cluster.application.serves(() =>
            cluster.upFails(
                { drain: { workloadTimeoutSeconds: 60 } },
                /The pod network of m1 has not returned.*kube-flannel-ds/,
            ),
        );
        configure(intact);
        flannel("delete", "pods", "--field-selector=spec.nodeName=m1");
        flannel("rollout", "status", "daemonset/kube-flannel-ds", "--timeout=60s");
        await cluster.lab.ssh(
            "m1",
            "curl --retry 20 --retry-all-errors --retry-delay 1 --max-time 2 --silent 10.96.0.80",
        );
        await staysUp({});
        cluster.application.isIntact();
    });

    it("stay up while both workers are replaced, once the loss of a local volume is allowed", async () => {
        await cluster.keepOnly(["m1", "w3", "w4"]);
        assert.match(
            await staysUp({ allowLossOf: ["w1"] }),
            /Without w1, no node can run .*StatefulSet default\/store/,
        );
        await cluster.isSettled();
    });

    it("can stop a removal, which then leaves no node cordoned", () => {
        const node = cluster.kubectl("get", "pods", "-l=app=slow", "-o=jsonpath={.items[0].spec.nodeName}");
        const drain = { workloadTimeoutSeconds: 1 };
        cluster.upFails(
            { ...cluster.hostsWith({ [node]: null }), drain },
            /No node has left.*in vain for .*default\/slow/,
        );
        assert.equal(cordoned(), "");
    });

    it("that cannot start are reported, with the webhook or the network plugin that is the cause", async () => {
        const foreign = JSON.stringify({ name: "other", cniVersion: "1.0.0", plugins: [{ type: "calico" }] });
        await cluster.lab.ssh(cluster.workers[0], "cat >/etc/cni/net.d/10-calico.conflist", { stdin: foreign });
        cluster.apply(server("stuck", 1, 0, { nodeName: cluster.workers[0] }) + webhook);
        await cluster.lab.up(["m5"]);
        cluster.upFails(
            cluster.hostsWith({ w5: { host: cluster.addressOf("m5") } }),
            /in vain for w5 to become Ready.*webhook "policy.example.com"/s,
        );
        const { status, output } = cluster.stack.status();
        assert.equal(status, 2);
        assert.match(output, /kube-flannel-ds are refused.*webhook "policy.example.com"/s);
        assert.match(output, /default\/stuck\S+ cannot get a network.*calico/s);
    });

    /** Returns the output of `pulumi up`. @param client a node that keeps running */
    async function staysUp(changes, client = "m1") {
        let output: string;
        const up = () => {
            output = cluster.up(changes);
        };
        const available = await watchingAvailable(cluster, () => cluster.application.serves(up, client), "slow");
        assert.equal(Math.min(...available), 1, `${available}\n${output}`);
        assert.doesNotMatch(output, /in vain/);
        return output;
    }
});
