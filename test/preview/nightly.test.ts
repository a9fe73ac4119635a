import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { StandInCluster } from "../support/engine/standInCluster";

describe("the nightly job of init --ci, on a runner without the stack file's key @long", function () {
    this.timeout(600_000);

    /** Source: hosts/steps/test-restore.sh */
    const restored =
        "name=2027-01-01T00-00-00Z\nstored=no\ntaken=2027-01-01T00:00:00Z\noverdue=no\nseconds=1\npods 2 2\n";
    let cluster: StandInCluster;
    const inProject = (path: string): string => join(cluster.stack.folder, path);

    before(async () => {
        cluster = await StandInCluster.start("prod");
        cluster.configure(cluster.config({}, ["m1"], []));
        cluster.stack.upOrThrow();
    });
    after(() => cluster?.remove());

    function runJob(system: string): { status: number; output: string } {
        const { hosts, stack } = cluster;
        cluster.configure(cluster.config({ ssh: { port: hosts.port, privateKeyFile: "./absent" } }, ["m1"], []));
        const written = stack.command("init", "--ci", system);
        assert.equal(written.status, 0, written.stderr);
        const read = (path: string) => parse(readFileSync(inProject(path), "utf8"));
        const script =
            system === "github"
                ? read(".github/workflows/nightly-prod.yml").jobs["nightly-prod"].steps.at(-1).run
                : read(read(".gitlab-ci.yml").include[0].local)["nightly-prod"].script.join("\n");
        copyFileSync(hosts.privateKeyFile(), inProject("key"));
        const SSH_PRIVATE_KEY = system === "github" ? readFileSync(inProject("key"), "utf8").trim() : inProject("key");
        const { status, stdout } = spawnSync("bash", ["--norc", "-eo", "pipefail", "-c", `exec 2>&1\n${script}`], {
            cwd: stack.folder,
            env: { ...stack.environment(), SSH_PRIVATE_KEY, RUNNER_TEMP: inProject("tmp"), npm_config_offline: "true" },
            encoding: "utf8",
        });
        return { status, output: stdout };
    }

    for (const system of ["github", "gitlab"]) {
        it(`${system}: passes, leaves the state alone, and runs no step that sets anything up`, () => {
            cluster.hosts.answer("127.0.0.11", "");
            cluster.hosts.runWith(
                `cat >/dev/null; case $SSH_ORIGINAL_COMMAND in *"step test-restore"*) printf '${restored}' ;; *"step list-snapshots"*) ;; *) exit 1 ;; esac`,
            );
            const state = cluster.stack.stateFile();
            const { status, output } = runJob(system);
            assert.match(output, /^Stack prod: .*can be restored: 2 objects/ms);
            assert.equal(status, 0, output);
            assert.equal(cluster.stack.stateFile(), state);
        });

        it(`${system}: fails for a broken host, and still tests the snapshot`, () => {
            cluster.hosts.answer("127.0.0.11", "fact\tmembership\tjoined\nfact\tstopped\tkubelet\n");
            const { status, output } = runJob(system);
            assert.match(output, /kubelet does not run.*can be restored/s);
            assert.equal(status, 1);
        });
    }
});
