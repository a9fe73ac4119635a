import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostScripts, installScripts } from "../../../components/ssh/hostScripts";
import { withStoredScripts } from "../../../components/ssh/storedScripts";

describe("scripts that are stored on a host before its first step", () => {
    let root: string;
    beforeEach(() => {
        root = mkdtempSync(join(tmpdir(), "stored-"));
    });
    afterEach(() => rmSync(root, { recursive: true }));

    const moved = (text) => text.replaceAll(/\/(usr\/local\/lib|var\/cache)\//g, `${root}/$1/`);
    const storedWith = async (scripts, forSudo = "") =>
        withStoredScripts(`${forSudo}${installScripts}\n${await hostScripts(scripts)}\n#last\n`, "prepare");
    const store = ({ store }) => execute(moved(store.command), store.stdin);
    const step = ({ stdin }) => execute('read -r c && eval "$c" && cat', moved(stdin));
    const execute = (command, input) => spawnSync("sh", ["-c", command], { input, encoding: "utf8" });
    const installed = (name) => join(root, "usr/local/lib/kubeadm-ha", name);
    const archives = () => join(root, "var/cache/kubeadm-ha/scripts");

    it("are installed by the step, which gets the rest of its stdin, and again if it is replaced", async () => {
        const stored = await storedWith(["step"]);
        assert.equal(store(stored).status, 0);
        assert.ok(!existsSync(installed("step")));
        for (const _ of ["created", "replaced"]) {
            assert.equal(step(stored).stdout, "#last\n");
            assert.match(readFileSync(installed("step"), "utf8"), /^#!/);
            rmSync(installed("step"));
        }
    });

    it("leave the lines for sudo before both, and the archive out of the step's stdin", async () => {
        const { store, stdin } = await storedWith(["step"], "word\nword\n\n");
        assert.equal(store.stdin, `word\nword\n\n${await hostScripts(["step"])}\n`);
        assert.match(stdin, /^word\nword\n\nd=[0-9a-f]{64}; [^\n]+\n#last\n$/);
    });

    it("outlast those of another stack and a delivery that is cut off, and only five stay", async () => {
        const own = await storedWith(["step"]);
        const others = await Promise.all([1, 2, 3, 4, 5].map((count) => storedWith(Array(count).fill("go-back"))));
        for (const stored of [own, others[0]]) {
            store(stored);
            step(stored);
        }
        assert.equal(store({ store: { ...own.store, stdin: own.store.stdin.slice(0, 100) } }).status, 1);
        assert.equal(step(own).stdout, "#last\n");
        others.forEach(store);
        assert.equal(readdirSync(archives()).length, 5);
    });

    it("may be gone while they are installed, but no other ones will do", async () => {
        const [old, next] = [await storedWith(["step"]), await storedWith(["step", "go-back"])];
        const assertRefuses = (stored) => {
            const { status, stdout, stderr } = step(stored);
            assert.deepEqual([status, stdout], [1, ""]);
            assert.match(stderr, /^This host lacks the scripts of this step\. .* KUBEADM_HA_SEND_SCRIPTS=true/);
        };
        store(old);
        step(old);
        rmSync(archives(), { recursive: true });
        assert.deepEqual([step(old).stdout, step(old).stderr], ["#last\n", ""]);
        assertRefuses(next);
        step({ stdin: `${installScripts}\n${next.store.stdin}` });
        assertRefuses(old);
    });
});
