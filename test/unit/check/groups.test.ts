import { strict as assert } from "node:assert";
import { setImmediate as later } from "node:timers/promises";
import { check } from "../../../cli/check/check";
import { placesOf } from "../../../components/hostFiles/places";
import { askHosts } from "../../../components/hostReport/askHosts";
import { HostRunner } from "../../../components/ssh/hostRunner";
import { hostsAtOnce } from "../../../components/ssh/loginLimits";
import { runOnHosts } from "../../../components/ssh/runOnHosts";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("commands on many hosts", () => {
    const { run } = HostRunner.prototype;
    const loginOf = (host: string) => ({ connection: { host }, elevation: { how: "root" as const } });
    const workers = Array.from({ length: 120 }, (_, index) => ({ name: `w${index}`, host: `198.51.100.${index + 1}` }));
    const running = new Set<string>();
    let most: number;
    let calls = 0;

    beforeEach(() => {
        most = 0;
        // Reports each host that it is to visit, if that is not being checked at the same time.
        HostRunner.prototype.run = async ({ host }, _command, stdin) => {
            running.add(host);
            await later();
            most = Math.max(most, running.size);
            const visits = [...stdin.matchAll(/\d+\/(?:tcp|udp) [\d.]+ (\w+)/g)].map(([, name]) => name);
            const lines = visits.map((name) =>
                running.has(name) ? `round-trip\t${name}\t1` : `unreached\t1\t${name}`,
            );
            await later();
            running.delete(host);
            return [`yellow\tthe disk took ${++calls} ms`, "time\t1", ...lines].join("\n");
        };
    });
    afterEach(() => {
        HostRunner.prototype.run = run;
    });

    it("have a limited number of connections", async () => {
        const outcomes = await runOnHosts(
            workers.map(({ name }) => ({ ...loginOf(name), command: "true", stdin: "" })),
            {},
        );
        assert.deepEqual([outcomes.filter((one) => "stdout" in one).length, most], [120, hostsAtOnce]);
    });

    it("fail for a host without a login", async () => {
        const [outcome] = await runOnHosts([{ command: "true", stdin: "" }], {});
        assert.match((outcome as { failed: string }).failed, /has not prepared it yet/);
    });

    it("report an answer that cannot be read as that of a silent host", async () => {
        const question = { script: "cis/cis.sh", scripts: [], parse: JSON.parse };
        const asked = await askHosts(question, placesOf(planCluster(smallCluster())), loginOf);
        assert.match(asked.find((host) => "silent" in host)?.silent ?? "", /not valid JSON/);
    });

    it("check hosts that connect to each other at the same time, and report each host once", async () => {
        const reports = await check({ plan: planCluster(smallCluster({ workers })), loginOf }, [], () => {});
        assert.equal(reports.length, 124);
        assert.equal(most, hostsAtOnce);
        assert.deepEqual(
            reports.filter(({ findings, unreached }) => findings.length !== 1 || unreached.length > 0),
            [],
        );
        const reached = reports.find(({ name }) => name === "m1")?.roundTrips.map(({ host }) => host);
        assert.ok(workers.every(({ name }) => reached?.includes(name)));
    });
});
