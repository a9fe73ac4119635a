import { strict as assert } from "node:assert";
import { mock } from "node:test";
import { endOfSupportOf } from "../../../config/endOfSupport";
import { newestMinor, testedMinors } from "../../../config/schema/kubernetesVersions";
import { smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

describe("the end of a Kubernetes version's support", () => {
    const on = (time: string, ...versions: string[]) => endOfSupportOf(versions, Date.parse(time));

    it("is named from 90 days before, and has not passed on its last day", () => {
        assert.equal(on("2026-11-29T23:59Z", "1.35.9"), undefined);
        assert.deepEqual(on("2026-11-30", "1.35.9"), { version: "1.35", date: "2027-02-28", hasEnded: false });
        assert.equal(on("2027-02-28T23:59Z", "1.35.9").hasEnded, false);
        assert.equal(on("2027-03-01", "1.35.9").hasEnded, true);
    });

    it("is that of the oldest version", () => assert.equal(on("2027-01-01", "1.37.2", "1.34.1", "").version, "1.34"));

    it("is a warning of the program, which goes on", async () => {
        const warn = mock.method(console, "warn", () => {});
        const resources = await register(["c", smallCluster({ kubernetesVersion: "1.34.1" })]).finally(() =>
            warn.mock.restore(),
        );
        assert.match(warn.mock.calls.flatMap((call) => call.arguments).join(), /Kubernetes 1\.34 ended on 2026-10-27/);
        assert.ok(resources.some(({ name }) => name === "c-w1-join"));
    });

    it("is known for each tested version, and is not guessed for a later one", () => {
        assert.ok(testedMinors.every((minor) => on("2099-01-01", `1.${minor}.0`)));
        assert.equal(on("2099-01-01", `1.${newestMinor + 1}.0-rc.0`), undefined);
    });
});
