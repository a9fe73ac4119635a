import { strict as assert } from "node:assert";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { reportProgress } from "../../../components/cluster/progress";

describe("progress of a run", () => {
    const said: string[] = [];
    let log: { mock: { restore(): void } };
    before(() => {
        mock.timers.enable({ apis: ["setInterval"] });
        log = mock.method(pulumi.log, "info", async (words: string) => {
            said.push(words);
        });
    });
    after(() => {
        log.mock.restore();
        mock.timers.reset();
    });

    /** Steps on hosts, and a function that ends the next ones. */
    function steps(count: number) {
        const ends: ((id: string) => void)[] = [];
        const resources = Array.from({ length: count }, () =>
            Object.assign(Object.create(pulumi.CustomResource.prototype), {
                __pulumiResource: true,
                __pulumiCustomResource: true,
                id: pulumi.output(new Promise<string>((resolve) => ends.push(resolve))),
            }),
        );
        const end = async (number: number) => {
            for (const resolve of ends.splice(0, number)) {
                resolve("id");
            }
            await new Promise(setImmediate);
        };
        return { resources, end };
    }

    it("is reported every 5 seconds if it has changed, at any size", async () => {
        const [masters, prepared, joined] = [steps(3), steps(20), steps(20)];
        const silent: string[] = [];
        const counted = {
            "etcd hosts": [],
            masters: masters.resources.map((step) => [step]),
            workers: prepared.resources.map((step, index) => [step, joined.resources[index]]),
        };
        reportProgress({} as pulumi.Resource, "prod", counted, async () => silent, 1);
        const pass5Seconds = async () => {
            mock.timers.tick(5000);
            await new Promise(setImmediate);
        };
        await masters.end(2);
        await prepared.end(12);
        silent.push("other-w1", ...[3, 4, 5, 6, 7, 8, 9].map((number) => `prod-w${number}`));
        await pass5Seconds();
        await pass5Seconds();
        await masters.end(1);
        await prepared.end(8);
        silent.splice(0);
        await joined.end(3);
        await pass5Seconds();
        await joined.end(17);
        await pass5Seconds();
        assert.deepEqual(said, [
            "masters 2 of 3, workers 0 of 20 (12 prepared), 1 paused, not reached: prod-w3, prod-w4, prod-w5, prod-w6, prod-w7 and 2 more",
            "masters 3 of 3, workers 3 of 20, 1 paused",
            "masters 3 of 3, workers 20 of 20, 1 paused",
        ]);
    });
});
