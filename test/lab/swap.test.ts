import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Lab } from "../../lab/lab";
import { stateFolder } from "../../toolchain/projectState";

const areasIn = (swaps: string) => swaps.match(/^\/\S+/gm) ?? [];
const swapOfMachine = () => areasIn(readFileSync("/proc/swaps", "utf8"));

describe("lab on a machine with swap @long", () => {
    const lab = Lab.open("swap");
    const file = join(stateFolder(), "test.swap");
    let added = false;

    before(async () => {
        if (swapOfMachine().length === 0) {
            mkdirSync(stateFolder(), { recursive: true });
            writeFileSync(file, Buffer.alloc(1024 * 1024), { mode: 0o600 });
            execFileSync("mkswap", [file]);
            execFileSync("swapon", [file]);
            added = true;
        }
        await lab.up(["m1"]);
    });
    after(async () => {
        if (added) {
            execFileSync("swapoff", [file]);
            rmSync(file);
        }
        await lab.down();
    });

    it("shows no swap in the file that the host check and kubelet read", async () => {
        assert.match((await lab.ssh("m1", "cat /proc/swaps")).stdout, /^Filename[^\n]*\n$/);
    });

    it("leaves the machine's swap on, also when a host shuts down", async () => {
        const before = swapOfMachine();
        assert.notDeepEqual(before, []);
        await lab.stop("m1");
        assert.deepEqual(swapOfMachine(), before);
    });
});
