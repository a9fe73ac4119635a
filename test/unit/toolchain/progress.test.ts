import assert from "node:assert/strict";
import { mock } from "node:test";
import { Progress } from "../../../toolchain/progress";
import { showProgress } from "../../../toolchain/progressLine";

describe("estimate of a build", () => {
    /** Returns the line after a first stage of 5 expected minutes, with 10 more to come. */
    function lineAfter(seconds: number, ended = true): string {
        let now = 0;
        const progress = new Progress(["bundle"], 2, () => now);
        const [first, second] = [progress.plan("etcd", 600), progress.plan("kubernetes", 1200)];
        first.begin();
        now = seconds;
        if (ended) {
            first.end();
            second.begin();
        }
        return progress.line();
    }

    it("names the stage and counts down", () => {
        assert.equal(lineAfter(120, false), "2 min 0 s: compiling etcd (1/2), about 13 min left");
        assert.equal(lineAfter(300), "5 min 0 s: compiling kubernetes (2/2), about 10 min left");
    });

    it("follows the machine's pace, also while a stage is overdue", () => {
        assert.match(lineAfter(120), /about 5 min/);
        assert.match(lineAfter(660), /about 20 min/);
        assert.match(lineAfter(660, false), /about 21 min/);
    });

    it("does not take a cached stage for a fast machine", () => {
        assert.match(lineAfter(3), /about 10 min/);
    });

    it("names the unfinished pieces if nothing is compiled", () => {
        const progress = new Progress(["pulumi", "bundle"], 2, () => 0);
        progress.finish("pulumi");
        assert.equal(progress.line(), "0.0 s: making bundle");
    });
});

describe("progress line", () => {
    function shown(isTTY: boolean, seconds: number): string {
        const { env } = process;
        let output = "";
        const write = (text: string): void => {
            output += text;
        };
        process.env = { ...env, TERM: "xterm" };
        const started = mock.method(globalThis, "setInterval");
        const cleared = mock.method(globalThis, "clearInterval");
        try {
            const line = showProgress(
                () => "compiling etcd",
                (words) => write(`${words}\n`),
                { isTTY, columns: 10, write },
            );
            const [tick, everyMs] = started.mock.calls[0].arguments as [() => void, number];
            for (let ms = everyMs; ms <= seconds * 1000; ms += everyMs) {
                tick();
            }
            line.say("done");
            line.close();
            assert.equal(cleared.mock.callCount(), 1);
            return output.replaceAll("\r\x1b[K", "<");
        } finally {
            mock.restoreAll();
            process.env = env;
        }
    }

    it("is redrawn within a terminal's width, and erased before messages and at the end", () => {
        assert.equal(shown(true, 2), "<compiling<compiling<done\n<");
    });

    it("is a plain line every minute in a log", () => {
        assert.equal(shown(false, 150), "compiling etcd\ncompiling etcd\ndone\n");
    });
});
