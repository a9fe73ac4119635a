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

    it("names the stage and counts down, with a range", () => {
        assert.equal(lineAfter(120, false), "2 min 0 s: compiling etcd (1/2), 13 to 73 min left");
        assert.equal(lineAfter(300), "5 min 0 s: compiling kubernetes (2/2), 10 to 30 min left");
    });

    it("follows the machine's pace, also while a stage is overdue", () => {
        assert.match(lineAfter(120), / 7 to 27 min/);
        assert.match(lineAfter(660), / 16 to 36 min/);
        assert.match(lineAfter(660, false), / 17 to 64 min/);
    });

    it("does not take a cached stage for a fast machine", () => {
        assert.match(lineAfter(3), / 10 to 50 min/);
    });

    it("gives one number if both ends agree", () => {
        const progress = new Progress(["shfmt"], 2, () => 0);
        progress.plan("shfmt", 20);
        assert.equal(progress.line(), "0.0 s: preparing to compile, about 1 min left");
    });

    it("contains the true rest in every minute of a slow build, and narrows", () => {
        // The pieces' `cpuSeconds`, and the seconds that they took in one first start on two cores of a 2 GHz Xeon.
        const recorded: [title: string, cpuSeconds: number, took: number][] = [
            ["engine and language host", 322, 739],
            ["tls, random, command", 115, 133],
            ["kubernetes plugin", 280, 279],
            ["coredns", 220, 198],
            ["containerd, runc, CNI plugins", 170, 155],
            ["flannel", 110, 107],
            ["etcd, twice", 100, 122],
            ["crictl", 60, 68],
            ["kubernetes", 400, 629],
        ];
        const end = recorded.reduce((total, [, , took]) => total + took, 0);
        let now = 0;
        const progress = new Progress(["all"], 2, () => now);
        const stages = recorded.map(([title, cpuSeconds, took]) => ({ stage: progress.plan(title, cpuSeconds), took }));
        const spreads: number[] = [];
        for (const { stage, took } of stages) {
            stage.begin();
            for (const until = now + took; now < until; now++) {
                if (now % 60 === 0) {
                    const [, least, most = least] = /(\d+)(?: to (\d+))? min left/.exec(progress.line()) as string[];
                    const left = Math.ceil((end - now) / 60);
                    assert.ok(Number(least) <= left && left <= Number(most), `${progress.line()}, but it is ${left}`);
                    spreads.push(Number(most) / Number(least));
                }
            }
            stage.end();
        }
        assert.ok(spreads[Math.floor(spreads.length / 2)] < spreads[0] / 2, spreads.join(" "));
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
