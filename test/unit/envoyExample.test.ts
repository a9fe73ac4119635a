import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { projectFolder } from "../../toolchain/projectState";

/** test/examples/envoy.test.ts shows with a real Envoy what these fields do. */
describe("the example for Envoy", () => {
    const example = parse(readFileSync(join(projectFolder, "examples/load-balancer/envoy.yaml"), "utf8"));
    const [masters] = example.static_resources.clusters;

    it("checks the masters every second, also before the first request", () => {
        const [{ interval, no_traffic_interval }] = masters.health_checks;
        assert.deepEqual([interval, no_traffic_interval], ["1s", "1s"]);
    });

    it("obeys the checks if most masters fail them", () => {
        assert.equal(masters.common_lb_config.healthy_panic_threshold.value, 0);
    });
});
