import { strict as assert } from "node:assert";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Limiter } from "../../../components/ssh/loginLimits";

describe("a limiter", () => {
    it("starts jobs in order, no more than its limit at a time, and also after one has failed", async () => {
        const limiter = new Limiter(2);
        const begun: number[] = [];
        let [running, most] = [0, 0];
        const job = async (number: number): Promise<number> => {
            begun.push(number);
            most = Math.max(most, ++running);
            await nextTurn();
            running--;
            assert.ok(number > 2);
            return number;
        };
        const results = [1, 2, 3, 4, 5].map((number) => limiter.run(() => job(number)).catch(() => "failed"));
        assert.ok(!limiter.isIdle);
        assert.deepEqual(await Promise.all(results), ["failed", "failed", 3, 4, 5]);
        assert.deepEqual({ begun, most, isIdle: limiter.isIdle }, { begun: [1, 2, 3, 4, 5], most: 2, isIdle: true });
    });
});
