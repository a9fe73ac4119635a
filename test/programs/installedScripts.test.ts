import { strict as assert } from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { stateFormat } from "../../components/migrations/format";
import { allScripts, installScripts, runStep, unpackAndRun } from "../../components/ssh/hostScripts";
import { HostFolder } from "../support/hostFolder";

const folder = "/usr/local/lib/kubeadm-ha";
const unpack = 'rm -rf new && mkdir new && echo "$s" | base64 -d | tar -xzC new && cp -rlf new/. . && rm -r new';
const inFolder = (commands) =>
    `read -r s && mkdir -p ${folder} && (cd ${folder} && flock 9 && ${commands}) 9<${folder}`;

/** How each release installs its scripts. Source: hostScripts.ts of d2142f8, b669bc3 and a673ec1a */
const installsOf = {
    "0.1.0": `read -r s && mkdir -p ${folder} && echo "$s" | base64 -d | tar -xzC ${folder}`,
    "0.2.0": inFolder(unpack),
    "0.3.0 to 0.6.0": inFolder(`{ chattr -R -i . 2>/dev/null; ${unpack}; } && chmod -R a+rX .`),
};

describe("the installed scripts of a host, on a real file system", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder(undefined, allScripts());
        host.write("var/lib/kubeadm-ha/cluster-id/node", "one\n");
        // Otherwise, each step would wait for all of this machine's disks.
        host.write("scripts/lib/core/own-tools.sh", "use_own_tools() { :; }; first_on_path() { :; }; sync() { :; }");
    });
    afterEach(() => {
        spawnSync("chattr", ["-R", "-ai", host.path]);
        host.remove();
    });

    /** Today's scripts, whose steps only print these words. */
    function archive(words: string): string {
        const copy = join(host.path, "copy");
        cpSync(join(host.path, "scripts"), copy, { recursive: true });
        for (const step of ["prepare", "snapshot", "take-over"]) {
            host.write(`copy/steps/${step}.sh`, `echo ${words}\n`);
        }
        host.write(`copy/only-in-${words}`, "");
        host.write("copy/steps/reset.sh", '. "$STEP_LIB/core/cluster-id.sh"; drop_cluster_id\n');
        const packed = execFileSync("tar", ["--mode=755", "-czC", copy, ...readdirSync(copy)]);
        rmSync(copy, { recursive: true });
        return `${packed.toString("base64")}\n`;
    }

    const send = (command: string, words: string) =>
        spawnSync("sh", ["-c", host.relocate(command)], { input: `${archive(words)}#last\n`, encoding: "utf8" });
    const up = (words: string) => send(`${installScripts} && ${runStep("prepare")}`, words);
    const installed = () => host.read(`${folder}/steps/prepare.sh`);

    it("are replaced by no older release, but by this one", () => {
        assert.equal(up("first").stdout, "first\n");
        for (const [release, install] of Object.entries(installsOf)) {
            const { status, stderr } = send(install, "older");
            assert.notEqual(status, 0, release);
            assert.match(stderr, release === "0.1.0" ? /Cannot open/ : /needs a newer version of kubeadm-ha/);
            assert.match(stderr, /Operation not permitted/);
            assert.ok(!host.has(`${folder}/only-in-older`), release);
            assert.equal(installed(), "echo first\n");
        }
        assert.equal(up("second").stdout, "second\n");
    });

    it("are free for any release after the host has left", () => {
        up("first");
        assert.equal(send(unpackAndRun("reset --confirmed"), "command").status, 0);
        assert.equal(send(installsOf["0.3.0 to 0.6.0"], "older").status, 0);
        assert.ok(!host.has("var/lib/kubeadm-ha/format"));
    });

    it("stay those of an older release, and open to it, after a command", () => {
        send(installsOf["0.3.0 to 0.6.0"], "older");
        assert.equal(send(unpackAndRun("snapshot"), "command").stdout, "command\n");
        assert.equal(installed(), "echo older\n");
        assert.equal(send(installsOf["0.3.0 to 0.6.0"], "again").status, 0);
    });

    it("stay open to an older release if this one is refused as another cluster's", () => {
        const command = host.relocate(`${installScripts} && ${runStep("snapshot")}`);
        const input = `${archive("mistaken")}#cluster two\n#last\n`;
        assert.match(
            spawnSync("sh", ["-c", command], { input, encoding: "utf8" }).stderr,
            /belongs to another cluster/,
        );
        assert.equal(send(installsOf["0.3.0 to 0.6.0"], "older").status, 0);
    });

    it("are closed to an older release whose host a new stack takes over", () => {
        send(`${installsOf["0.3.0 to 0.6.0"]} && chattr -R +i ${folder}`, "older");
        assert.equal(send(unpackAndRun("take-over"), "command").stdout, "command\n");
        assert.match(send(installsOf["0.3.0 to 0.6.0"], "again").stderr, /needs a newer version of kubeadm-ha/);
    });

    it("keep this release from a host that a later one has set up", () => {
        up("first");
        assert.equal(host.read("var/lib/kubeadm-ha/format"), `${stateFormat}\n`);
        host.write("var/lib/kubeadm-ha/format", `${stateFormat + 1}\n`);
        for (const { status, stdout, stderr } of [up("second"), send(unpackAndRun("snapshot"), "command")]) {
            assert.deepEqual([status, stdout], [1, ""]);
            assert.match(stderr, /^A newer version of kubeadm-ha has set up this host/);
        }
        assert.equal(installed(), "echo first\n");
    });
});
