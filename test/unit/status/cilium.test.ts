import { strict as assert } from "node:assert";
import { inOrder } from "../../../cli/findings";
import { planInWords, planRepairs } from "../../../cli/repair/plan";
import { placesOf } from "../../../components/hostFiles/places";
import { statusOf } from "../../../components/hostReport/clusterStatus";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { problemsOf } from "../../../components/hostReport/problems";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("status of a node that has run Cilium", () => {
    it("finds an agent of Cilium that has the range of a former Node", () => {
        const restarts = (address, range = "10.244.3.0/24", agent = "cilium") =>
            /restarts its pods/.test(
                planInWords(planRepairs(statusWith(`cilium-address\t${address}`, agent, range), [])),
            );
        assert.deepEqual(
            [restarts("10.244.1.76"), restarts("10.244.3.79"), restarts(""), restarts("10.244.1.76", "")],
            [true, false, false, false],
        );
        assert.equal(restarts("10.244.1.76", undefined, "calico-node"), false);
    });

    it("is red for a tunnel of Cilium that is down, unless the cluster has another add-on", () => {
        const isRed = (agent) =>
            inOrder(problemsOf(statusWith("cilium-tunnel\tdown", agent), Date.now())).some(
                ({ level, words }) => level === "red" && words.includes("cilium_vxlan is down"),
            );
        assert.deepEqual([isRed("cilium"), isRed("calico-node")], [true, false]);
    });

    /** w1 tells this fact, and its Node has this range. */
    function statusWith(fact, agent, range = "") {
        const plan = planCluster(smallCluster({ network: { cni: "none" } }));
        const lines = {
            m1: [
                "node\tw1\tv1.37.2\t\t\t\tReady",
                `node-detail\tw1\t\t\t\t\t\t${range}`,
                `workload\taddon\tDaemonSet\tkube-system\t${agent}\t4\t4`,
                "fact\tpod-network\tread",
            ],
            w1: [`fact\t${fact}`],
        };
        const answerOf = (name) => parseAnswer(["fact\tmembership\tjoined", ...(lines[name] ?? [])].join("\n"));
        const asked = placesOf(plan).map((place) => ({ ...place, answer: answerOf(place.name) }));
        return statusOf("prod", plan, asked);
    }
});
