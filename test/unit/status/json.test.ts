import { strict as assert } from "node:assert";
import { run as status } from "../../../cli/status/main";
import { run as verify } from "../../../cli/verify/main";
import { Verifier } from "../../../cli/verify/verify";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { podNetworkOf } from "../../../components/hostReport/podNetwork";
import { HostRunner, NotReached } from "../../../components/ssh/hostRunner";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("the fields of --json", () => {
    const plan = planCluster(smallCluster());
    const loginOf = (host: string) => ({ connection: { host }, elevation: { how: "root" } });
    const stack = { name: "prod", hosts: () => ({ plan, loginOf }) };
    const original = { run: HostRunner.prototype.run, verify: Verifier.prototype.verify, on: process.on };
    afterEach(() => {
        HostRunner.prototype.run = original.run;
        Verifier.prototype.verify = original.verify;
        process.on = original.on;
    });

    async function printedBy(command: () => Promise<number>) {
        const { log } = console;
        let printed = "";
        console.log = (text) => {
            printed += text;
        };
        await command().finally(() => Object.assign(console, { log }));
        return JSON.parse(printed);
    }

    it("of status are the released ones, for a silent host, a stopped kubelet and a repair", async () => {
        const facts = [
            "membership\tjoined",
            "stopped\tcontainerd kubelet",
            "kubelet-obstacle-files\t/etc/default/kubelet",
            "kubelet-advice\tremove it",
            "kubelet-obstacle\tkubelet rejects its arguments",
        ];
        HostRunner.prototype.run = async ({ host }) => {
            if (host !== "w1") {
                throw new NotReached("connect ECONNREFUSED", { cause: new Error() });
            }
            return facts.map((fact) => `fact\t${fact}`).join("\n");
        };
        const { hosts, problems } = await printedBy(() => status(stack, { json: true }));
        const [m1, w1] = ["m1", "w1"].map((name) => hosts.find((host) => host.name === name));
        assert.match(problems.m1[0].advice, /refuses connections/);
        assert.equal(
            Object.keys(m1).join(" "),
            "name role address silent failedAt stoppedUnits disabledUnits faults differences",
        );
        assert.deepEqual(w1.kubeletObstacle, { words: "kubelet rejects its arguments", advice: "remove it" });
        assert.match(problems.w1[0].advice, /^run '.*repair/);
        assert.deepEqual(Object.keys(problems.w1[0]), ["level", "words", "advice"]);
    });

    it("of verify are the released ones, for a pod that still waits for its network", async () => {
        const lines = [
            "node\tw1\tv1.37.2\t\t\t\tReady",
            "workload\taddon\tDaemonSet\tkube-flannel\tkube-flannel-ds\t1\t1",
            `sandbox\tweb\tw1\t${new Date().toISOString()}\topen /run/flannel/subnet.env`,
        ];
        const podNetwork = podNetworkOf(plan, parseAnswer(lines.join("\n")), Date.now());
        Verifier.prototype.verify = async () => ({ nodes: [], podNetwork });
        process.on = () => process; // the command's handlers would keep Ctrl-C from ending the tests
        const { addon } = (await printedBy(() => verify(stack, { json: true, wait: 0 }))).podNetwork;
        const problem = addon.problems.find(({ advice }) => advice === "run this again in a minute");
        assert.deepEqual(Object.keys(problem), ["node", "level", "words", "advice"]);
    });
});
