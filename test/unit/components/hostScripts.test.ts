import { strict as assert } from "node:assert";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
    allScripts,
    hostScripts,
    unpackInto,
    withoutComments,
    workerScripts,
} from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";

const hosts = join(projectFolder, "hosts");

/** Libraries that a script always loads, whatever the host's role. Paths are relative to hosts/. */
function readAtOnce(script: string): string[] {
    const text = readFileSync(join(hosts, script), "utf8");
    return [...text.matchAll(/^\. "\$STEP_LIB\/([a-z/-]+\.sh)"$/gm)].map(([, name]) => `lib/${name}`);
}

const sources = ["bundle", "apt"] as const;

describe("scripts for a host", () => {
    it("include every file that they read", () => {
        for (const names of [allScripts(), ...sources.map(workerScripts)]) {
            for (const name of names) {
                assert.deepEqual(
                    readAtOnce(name).filter((needed) => !names.includes(needed)),
                    [],
                    `${name} reads these`,
                );
            }
        }
    });

    it("include the source of packages for a worker, and both package managers", () => {
        const ofPackages = (source: "apt" | "bundle") =>
            workerScripts(source).flatMap(
                (name) => /^lib\/packages\/((?:apt|dnf|kubernetes-).*)\.sh/.exec(name)?.[1] ?? [],
            );
        assert.deepEqual(ofPackages("bundle"), ["apt", "dnf", "kubernetes-bundle"]);
        assert.deepEqual(ofPackages("apt"), [
            "apt-keys",
            "apt-repositories",
            "apt",
            "dnf-repositories",
            "dnf",
            "kubernetes-repositories",
        ]);
    });

    it("include only worker steps for a worker", () => {
        const steps = workerScripts("bundle").filter((name) => name.startsWith("steps/"));
        assert.deepEqual(
            steps,
            [
                "accept-changes",
                "check-join",
                "delete-retained",
                "drain",
                "join",
                "maintain",
                "missing-volumes",
                "patch",
                "prepare",
                "reset",
                "resume",
                "undo-reset",
            ].map((step) => `steps/${step}.sh`),
        );
    });

    it("contain no comments, and are still valid", () => {
        for (const name of allScripts()) {
            const script = withoutComments(readFileSync(join(hosts, name), "utf8"));
            assert.doesNotMatch(script.replace(/^#!.*/, ""), /^ *#/m, name);
            assert.equal(spawnSync("bash", ["-n"], { input: script, encoding: "utf8" }).stderr, "", name);
        }
    });

    it("are the same for bash without their comments", () => {
        const parsed = (script) => execFileSync("bash", { input: `f() {\n${script}}; declare -f f`, encoding: "utf8" });
        const names = readdirSync(hosts, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".sh"));
        for (const name of new Set([...allScripts(), ...names])) {
            const script = readFileSync(join(hosts, name), "utf8");
            // Whole lines also go from the files that a script writes.
            assert.equal(parsed(withoutComments(script)), parsed(script.replace(/^ *#(?!!).*\n/gm, "")), name);
        }
    });

    it("are unpacked by Python on a host without tar", async () => {
        const folder = mkdtempSync(join(tmpdir(), "scripts-"));
        try {
            // Only the choice is tested here, because this machine may have no Python. test/cluster/rhel.test.ts has it.
            const standIns =
                'command() { return 1; }; python3() { [ "$4 $5" = "tarfile -e" ] && tar -xzf "$6" -C "$7" && : >"$7/by-python"; }';
            const input = `${await hostScripts(["step"])}\n`;
            const { stderr } = spawnSync("bash", ["-c", `${standIns}; ${unpackInto(folder)}`], {
                input,
                encoding: "utf8",
            });
            assert.deepEqual([stderr, readdirSync(folder).sort()], ["", ["by-python", "step"]]);
        } finally {
            rmSync(folder, { recursive: true });
        }
    });

    it("stay readable while other steps install the same scripts", async () => {
        const folder = mkdtempSync(join(tmpdir(), "scripts-"));
        try {
            const input = `${await hostScripts(allScripts())}\n`;
            const unpack = () => spawnSync("sh", ["-c", unpackInto(folder)], { input, encoding: "utf8" });
            assert.deepEqual(
                [unpack().status, readdirSync(folder).sort()],
                [
                    0,
                    [
                        "check-load-balancer",
                        "go-back",
                        "health-check",
                        "lib",
                        "migrations",
                        "shutdown",
                        "step",
                        "steps",
                    ],
                ],
            );
            const size = readFileSync(join(folder, "lib", "core/say.sh")).length;
            const read = `for i in $(seq 2000); do wc -c <lib/core/say.sh || echo absent; done 2>&1 | sort | uniq -c`;
            const reader = spawn("sh", ["-c", read], { cwd: folder });
            let seen = "";
            reader.stdout.on("data", (words) => (seen += words));
            const ended = new Promise((resolve) => reader.on("close", resolve));
            const writers = Array.from({ length: 4 }, async () => {
                while (reader.exitCode === null) {
                    const writer = spawn("sh", ["-c", unpackInto(folder)]);
                    writer.stdin.end(input);
                    assert.equal(await new Promise((resolve) => writer.on("close", resolve)), 0);
                }
            });
            await Promise.all([ended, ...writers]);
            assert.equal(seen.trim().replace(/ +/g, " "), `2000 ${size}`);
        } finally {
            rmSync(folder, { recursive: true });
        }
    });
});
