import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { commandType, hostStepType } from "../../components/pulumi/pluginTypes";
import { StandInCluster } from "../support/engine/standInCluster";

describe("inline program of the Automation API, without 'runner' @long", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("inline", ".");
    });
    after(() => cluster?.remove());

    const withPlugin = () => ({
        plugins: { providers: [{ name: "kubeadm-ha", path: join(cluster.stack.folder, "package") }] },
    });

    function run(operation, changes = {}, project = {}) {
        const config = cluster.config(changes, ["m1"], []);
        const options = { projectSettings: { name: "inline", runtime: "nodejs", ...project } };
        const script = `
            const { LocalWorkspace } = require("@pulumi/pulumi/automation");
            const { KubeadmCluster } = require("./components");
            const program = async () => void new KubeadmCluster("c", ${JSON.stringify(config)});
            LocalWorkspace.createOrSelectStack({ projectName: "inline", stackName: "s", program }, ${JSON.stringify(options)})
                .then((stack) => stack.${operation})
                .then(({ stdout }) => console.log(stdout));`;
        const { stack } = cluster;
        const args = ["--require=./package/loadTypeScript.js", "--eval", script];
        return execFileSync(process.execPath, args, {
            cwd: stack.folder,
            env: stack.environment(),
            encoding: "utf8",
            stdio: "pipe",
        });
    }

    it("previews a new stack with remote.Command", () => {
        assert.ok(run("preview()").includes(`${commandType} c-m1-join`));
    });

    it("keeps the plugin that only its project settings name", () => {
        const project = withPlugin();
        assert.ok(run("up()", { runner: "plugin" }, project).includes(`${hostStepType} c-m1-join`));
        assert.match(run("preview({ expectNoChanges: true })", {}, project), /\d+ unchanged/);
    });

    it("deletes nothing when the run is refused", () => {
        const project = withPlugin();
        const before = cluster.hosts.stepsOn("127.0.0.11");
        const changes = { network: { cni: "none", serviceSubnet: "10.200.0.0/16" } };
        assert.throws(() => run("up()", changes, project), /serviceSubnet/);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.11"), before);
        assert.match(run("preview({ expectNoChanges: true })", {}, project), /\d+ unchanged/);
    });

    it("removes a host, and destroys the cluster only with runProgram", () => {
        const project = withPlugin();
        run("up()", { workers: cluster.config().workers }, project);
        run("up()", {}, project);
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21"), ["prepare", "join", "leave", "reset"]);
        assert.throws(() => run("destroy()", {}, project), /--run-program/);
        assert.ok(!cluster.hosts.stepsOn("127.0.0.11").includes("reset"));
        run("destroy({ runProgram: true })", {}, project);
        assert.equal(cluster.hosts.stepsOn("127.0.0.11").at(-1), "reset");
    });
});
