import { strict as assert } from "node:assert";
import { placesOf } from "../../../components/hostFiles/places";
import { askForStatus } from "../../../components/hostReport/askForStatus";
import { HostRunner } from "../../../components/ssh/hostRunner";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("status reads the pod network", () => {
    const { run } = HostRunner.prototype;
    afterEach(() => {
        HostRunner.prototype.run = run;
    });

    async function ask(off, answers = 2) {
        const logins = [];
        HostRunner.prototype.run = async ({ host }, _command, stdin) => {
            logins.push(host);
            assert.ok(
                !off.includes(host) && logins.filter((one) => one === host).length <= answers,
                "no route to host",
            );
            const network = stdin.includes("ALONE=") ? "" : "fact\tpod-network\tread\n";
            return `fact\tmembership\tjoined\n${host.startsWith("m") ? `node\tm1\tv1.37.2\tfalse\t\t\n${network}` : ""}`;
        };
        const loginOf = (host) => ({ connection: { host }, elevation: { how: "root" } });
        const asked = await askForStatus(placesOf(planCluster(smallCluster())), loginOf);
        const readers = asked.filter(({ answer }) => answer?.facts["pod-network"]).map(({ name }) => name);
        return { logins: logins.sort().join(" "), readers, silent: asked.filter(({ silent }) => silent).length };
    }

    it("on one master", async () => {
        assert.deepEqual(await ask([]), { logins: "lb m1 m2 m3 w1", readers: ["m1"], silent: 0 });
    });

    it("on the others if that is off, and waits for no host twice", async () => {
        assert.deepEqual(await ask(["m1", "m2"]), { logins: "lb m1 m2 m3 m3 w1", readers: ["m3"], silent: 2 });
    });

    it("and keeps the first answer of a master that gives no second one", async () => {
        assert.deepEqual(await ask(["m1"], 1), { logins: "lb m1 m2 m2 m3 m3 w1", readers: [], silent: 1 });
    });
});
