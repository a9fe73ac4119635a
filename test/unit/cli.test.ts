import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { version } from "../../package.json";
import { projectFolder } from "../../toolchain/projectState";

describe("kubeadm-ha", () => {
    const run = (line: string, PATH = "") =>
        spawnSync(process.execPath, ["--require=tsx/cjs", "cli/main.ts", ...line.split(" ").filter(Boolean)], {
            cwd: projectFolder,
            encoding: "utf8",
            env: { PATH },
        });

    it("prints its version", () => {
        const { status, stdout } = run("--version");
        assert.deepEqual([status, stdout], [0, `${version}\n`]);
    });

    it("lists its commands, and each answers --help without a Pulumi CLI", () => {
        const { status, stdout } = run("");
        assert.equal(status, 0);
        const names = [...stdout.matchAll(/^ {2}([a-z-]+) \[options\]/gm)].map(([, name]) => name);
        assert.ok(names.includes("status"), stdout);
        for (const name of names) {
            const help = run(`${name} --help`);
            assert.equal(help.status, 0, help.stderr);
            assert.match(help.stdout, new RegExp(`^Usage: npm run ${name} `));
            assert.equal(
                help.stdout.includes("--json "),
                !["init", "kubeconfig", "recover", "repair", "support"].includes(name),
                name,
            );
        }
    });

    it("explains a Pulumi CLI that is not executable", () => {
        const folder = mkdtempSync(join(tmpdir(), "path-"));
        writeFileSync(join(folder, "pulumi"), "", { mode: 0o644 });
        const { stderr } = run("status", folder);
        rmSync(folder, { recursive: true });
        assert.match(stderr, /The Pulumi CLI could not be started \(.*EACCES\)/);
    });

    for (const [line, status, words] of [
        ["recover --key key.txt --all-lost", 1, /'--key <file>' cannot be used with option '--all-lost/],
        ["recover --all-lost --rehearse prod/", 1, /--rehearse needs --key/],
        ["recover --from m1 --all-lost", 1, /'--all-lost' cannot be used with option '--from/],
        ["recover --yes", 1, /--from, --snapshot, --all-lost, --key or --state is missing/],
        ["snapshot --test --key", 1, /'--key' cannot be used with option '--test'/],
        ["status --json --svg", 2, /'--json' cannot be used with option '--svg'/],
        ["check --jsno", 2, /Did you mean --json\?/],
        ["cis --accept --json", 2, /'--accept <number>' argument missing/],
        ["recover --from m1 -V", 1, /unknown option '-V'/],
        ["config --cluster north", 1, /unknown option '--cluster'/],
        ["bundle", 1, /missing required argument 'version'/],
        ["bundle 1.37", 1, /"1.37" has no patch version/],
        ["bundle 1.30.1", 1, /is older than 1.31/],
        ["bundle 1.37.2 --arch x86_64", 1, /no bundles for "x86_64". Use --arch amd64/],
        ["cis extra", 2, /too many arguments/],
        ["statsu", 1, /Did you mean status\?/],
        ["status", 2, /There is no Pulumi CLI on the PATH/],
        ["verify --cluster north", 2, /There is no Pulumi CLI on the PATH/],
        ["init --ci jenkins", 2, /Allowed choices are github, gitlab/],
        ["snapshot --cwd no-such-folder", 1, /no-such-folder/],
    ] as const) {
        it(`refuses ${line} with status ${status}`, () => {
            const result = run(line);
            assert.match(result.stderr, words);
            assert.deepEqual([result.status, result.stdout], [status, ""]);
        });
    }
});
