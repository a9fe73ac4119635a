import { strict as assert } from "node:assert";
import { policyAgent } from "../../config/networkAddons";
import { pieceFolder } from "../../toolchain/locate";
import { importImages } from "../support/lab/addonImages";
import { hello } from "../support/lab/helloWorkload";
import { LabCluster } from "../support/lab/labCluster";
import { eventually, ownWorkarounds, restrictOomScores, withoutWorkarounds } from "../support/lab/virtualMachine";

/** The worker w1 is an emulated machine with Debian's kernel. The master shares this machine's kernel, and gets no image of the agent. */
describe("NetworkPolicies with flannel @long", function () {
    this.timeout(1_200_000);
    this.slow(0); // shows the time of each test
    this.bail(true);

    let cluster: LabCluster;

    before(async () => {
        cluster = new LabCluster("policies");
        await cluster.lab.up(["lb", "m1"]);
        await cluster.lab.up(["w1"], undefined, "vm");
        await restrictOomScores(cluster, "m1");
    });
    after(() => cluster?.remove());

    it("get their agent in a new cluster, whose run does not wait for an image that the bundle lacks", async () => {
        upWith();
        cluster.apply(hello);
        await eventually(async () => {
            assert.match(
                cluster.stack.status().output,
                /yellow .*not enforced: the image .* cannot be pulled\n.*bundle/,
            );
        });
        await helloIs("reached");
    });

    it("deny traffic as soon as the worker has the image", async () => {
        await importImages(cluster.lab, "w1", pieceFolder("policy-agent"), [policyAgent.image]);
        inFlannel("delete", "pods", `--selector=app=${policyAgent.name}`, "--field-selector=spec.nodeName=w1");
        cluster.apply(policy("[]"));
        await helloIs("not reached");
        const { output } = cluster.stack.status();
        assert.match(output, /^red +m1: NetworkPolicies are not enforced: /m);
        assert.doesNotMatch(output, /w1: NetworkPolicies/);
    });

    it("pass 'verify' only on the node that enforces them", () => {
        const { output } = cluster.stack.verify("--wait=20");
        assert.match(output, /^m1( +ok){4} +fails\nw1( +ok){5}$/m);
        assert.match(output, /m1: its pod is not stopped by a NetworkPolicy .* Likely cause: .*(nft_queue|pulled)/);
    });

    it("allow what a rule names", async () => {
        cluster.apply(policy("[{ ports: [{ port: 8080 }] }]"));
        await helloIs("reached");
        cluster.apply(policy("[{ ports: [{ port: 8081 }] }]"));
        await helloIs("not reached");
    });

    it("let packets pass when the agent is gone, and 'status' is red", async () => {
        upWith(false);
        await helloIs("reached");
        // The DaemonSet stays until its pods have ended.
        await eventually(async () => {
            const { output } = cluster.stack.status();
            assert.match(output, /^red .*NetworkPolicy is not enforced: network.policies is false/m);
        });
    });

    it("cut no traffic in a cluster that had a policy first, until the setting asks for that", async () => {
        upWith();
        assert.deepEqual(cluster.stack.plan(), []);
        assert.match(cluster.stack.status().output, /^red .*is held back.*\n.*set 'network.policies: true'/m);
        await helloIs("reached");
        upWith(true);
        await helloIs("not reached");
    });

    function upWith(policies?: boolean): void {
        const { masters, ...config } = cluster.config(["m1"], ["w1"], {
            ...withoutWorkarounds(),
            network: { policies },
        });
        const withWorkarounds = masters.map((master) => ({ ...master, kubeadm: ownWorkarounds(cluster) }));
        cluster.stack.configure({ cluster: { ...config, masters: withWorkarounds } });
        cluster.stack.upOrThrow();
    }

    /** Asks from the master, so that the packets pass kube-proxy's rules and flannel's tunnel. */
    async function helloIs(wanted: "reached" | "not reached"): Promise<void> {
        const service = cluster.kubectl("get", "service", "hello", "--output=jsonpath={.spec.clusterIP}");
        await eventually(async () => {
            const { stdout } = await cluster.lab.ssh("m1", `curl --silent --max-time 5 http://${service}; echo $?`);
            assert.match(stdout, wanted === "reached" ? /hello from the worker/ : /^28$/m); // curl's status for a timeout
        });
    }

    const inFlannel = (...args: string[]): string => cluster.kubectl(`--namespace=${policyAgent.namespace}`, ...args);
});

const policy = (ingress: string): string => `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: hello }
spec: { podSelector: { matchLabels: { app: hello } }, policyTypes: [Ingress], ingress: ${ingress} }
`;
