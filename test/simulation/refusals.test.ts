import { strict as assert } from "node:assert";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { usePackage } from "../support/engine/projects";
import { inNamespaces } from "./players";
import { refusals, type tryRefusal } from "./refusals";
import { waysIn } from "./waysIn";

type Results = Record<string, Awaited<ReturnType<typeof tryRefusal>>>;

const behindPlugin = "another language";

const casesOf = (way: string) =>
    Object.keys(refusals)
        .filter((name) => waysIn[way].makesMachines || !refusals[name].needsMachines)
        .filter((name) => way === behindPlugin || !refusals[name].isOnlyBehindPlugin);

async function play(way: string) {
    const folder = mkdtempSync(join(tmpdir(), "refusals-"));
    usePackage(folder); // the player has no network to install it
    const player = inNamespaces(folder, "refusalPlayer.ts", way);
    const ended = once(player, "exit");
    const results: Results = {};
    for (const name of casesOf(way)) {
        if (player.connected) {
            player.send(name);
            [results[name]] = await Promise.race([once(player, "message"), ended.then(() => [])]);
        }
    }
    player.kill("SIGKILL");
    await ended;
    rmSync(folder, { recursive: true });
    return results;
}

describe("with default settings, and without a preview", function () {
    this.timeout(1_800_000);

    const playing: Record<string, Promise<Results>> = {};
    const ways = Object.keys(waysIn);
    before(() => {
        // The way with all cases has one core, and the others share the second.
        playing[behindPlugin] = play(behindPlugin);
        const others = ways.filter((way) => way !== behindPlugin);
        for (const [index, way] of others.entries()) {
            playing[way] = Promise.resolve(playing[others[index - 1]]).then(() => play(way));
        }
    });
    after(() => Promise.all(Object.values(playing)));

    for (const way of ways) {
        for (const name of casesOf(way)) {
            it(`${way} refuses ${name}`, async () => {
                const result = (await playing[way])[name];
                assert.ok(result, "The simulation itself has failed, and has printed why.");
                const { output, ...rest } = result;
                assert.match(output, refusals[name].says);
                const expected = { hasSucceeded: false, joined: ["m1", "w1", "w2"], isServing: true, holds: true };
                assert.deepEqual(rest, expected, `${JSON.stringify(rest)}\n${output}`);
            });
        }
    }
});
