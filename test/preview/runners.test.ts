import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readPlan } from "../../cli/checkPlan/plan";
import { commandType, hostStepType, stepTypes } from "../../components/pulumi/pluginTypes";
import { guardedHosts } from "../support/engine/guardedHosts";
import { StandInCluster } from "../support/engine/standInCluster";
import { longIf } from "../support/long";

const password = "password-of-a-registry";
const containerd = {
    plugins: { "io.containerd.cri.v1.images": { registry: { configs: { "example.com": { auth: { password } } } } } },
};
const taints = [{ key: "new", effect: "NoSchedule" }];

for (const runner of ["command", "plugin"]) {
    describe(`contract of runner: ${runner}${longIf(runner === "plugin")}`, function () {
        this.timeout(300_000);
        this.bail(true);

        let cluster: StandInCluster;
        let hosts = {};
        let project: string;
        let said = "";
        let loginKey = "login";
        const file = (name) => join(cluster.stack.folder, name);

        before(async () => {
            cluster = await StandInCluster.start("c", ".");
            const [lb, m1, m2, w1, w2] = guardedHosts(
                file("guarded"),
                [10, 11, 12, 21, 22].map((number) => `127.0.0.${number}`),
            );
            hosts = { lb, m1, m2, w1, w2 };
            cluster.hosts.runWith(`bash ${join(__dirname, "../support/engine/guardedHost.sh")} ${file("guarded")}`);
            project = readFileSync(file("Pulumi.yaml"), "utf8");
            if (runner === "command") {
                writeFileSync(file("Pulumi.yaml"), project.replace(/^plugins:[\s\S]*/m, ""));
            }
            const program = readFileSync(file("index.ts"), "utf8");
            writeFileSync(file("index.ts"), program.replace(/^ +next,$/m, "next, cluster,"));
        });
        after(() => cluster?.remove());

        it("is the default of its kind of project, and says what a run does", () => {
            configure();
            up();
            assert.match(said, /Kubernetes 1\.37\.2 at 127\.0\.0\.10:6443, .* m1 runs kubeadm init\. w1 joins\./);
            assert.deepEqual(typesOfSteps(), [runner === "command" ? commandType : hostStepType]);
            assert.equal(cluster.stack.stateFile().includes("pulumi:providers:kubeadm-ha"), runner === "plugin");
        });

        if (runner === "plugin") {
            it("undoes the failed join of a master", () => {
                configure({}, ["w1"], { masters: cluster.config({}, ["m1", "m2"]).masters });
                failsAt("m2", "join");
                configure();
                assert.deepEqual(up().m2, ["leave", "reset"]);
            });
        }

        it("resets a worker whose join has failed", () => {
            configure({}, ["w1", "w2"]);
            const output = failsAt("w2", "join", '. "$STEP_LIB/core/say.sh"; say joins; die "the disk is full"');
            const [, diagnostics] = output.split(/^Diagnostics:$/m);
            // @pulumi/command puts its own line and the step's earlier messages first.
            const start = runner === "command" ? "Process exited .*\n +\\S+: joins\n +" : "";
            assert.match(diagnostics, new RegExp(`error: ${start}\\S+: step join failed: the disk is full\n`));
            assert.equal(diagnostics.match(/what to do: /g)?.length, 1, diagnostics);
            configure();
            assert.deepEqual(up().w2, ["leave", "reset"]);
        });

        it("names the changed files in a plan", () => {
            configure({ taints });
            const { resources } = readPlan(cluster.stack.planFile());
            assert.deepEqual(
                resources
                    .filter(({ operation }) => operation !== "same")
                    .map(({ name, changed }) => [name, changed])
                    .sort(),
                [
                    ["c-taints", []],
                    ["c-w1-host", ["join.yaml"]],
                ],
            );
        });

        it("runs a failed change again when it is taken back", () => {
            failsAt("w1", "prepare");
            configure();
            assert.deepEqual(up(), { lb: [], m1: [], m2: [], w1: ["prepare"], w2: [] });
            assert.deepEqual(cluster.stack.plan(), []);
        });

        if (runner === "command") {
            it("uncordons a node whose drain has failed", () => {
                configure({ drained: true });
                failsAt("w1", "drain");
                configure();
                assert.deepEqual(up().w1, ["uncordon"]);
            });
        }

        it("updates a worker again that --target has reached before the masters", () => {
            configure({}, ["w1"], { kubeadm: { kubeletConfiguration: { maxPods: 200 } } });
            assert.deepEqual(up("--target", "**-w1-**").w1, ["maintain"]);
            assert.deepEqual(up().w1, ["maintain"]);
            assert.deepEqual(cluster.stack.plan(), []);
        });

        it("leaves an unchanged worker alone if --exclude leaves out the masters", () => {
            const apiServer = { extraArgs: [{ name: "v", value: "1" }] };
            const kubeadm = { kubeletConfiguration: { maxPods: 200 }, clusterConfiguration: { apiServer } };
            configure({}, ["w1"], { kubeadm });
            assert.deepEqual(up("--exclude", "**-m1-**").w1, []);
        });

        if (runner === "command") {
            it("removes a master that is lost again after a failed run without the mark, also at a later try", () => {
                const [m1, m2] = cluster.config({}, ["m1", "m2"]).masters;
                const configureM2 = (ofM2) => configure({}, ["w1"], { masters: [m1, { ...m2, ...ofM2 }] });
                const removals = () => up().m1.filter((step) => step === "forget").length;
                configureM2({});
                up();
                configureM2({ lost: true });
                assert.equal(removals(), 1);
                configureM2({});
                failsAt("m2", "join");
                configureM2({ lost: true });
                failsAt("m1", "forget", "exit 1", "--target", "**-m2-**");
                assert.equal(removals(), 1);
                assert.deepEqual(cluster.stack.plan(), []);
                configure();
                assert.deepEqual(up().m2, []);
            });
        }

        it("creates nothing again for a new SSH key", () => {
            loginKey = "next";
            configure();
            assert.doesNotMatch(JSON.stringify(up()), /found|join|leave|reset|remove/);
            writeFileSync(
                join(cluster.hosts.privateKeyFile(), "../authorized"),
                readFileSync(`${cluster.hosts.privateKeyFile("next")}.pub`),
            );
        });

        it("runs replaced steps again with the new key, and wipes nothing", () => {
            const urns = ["**-host", "**-found", "**-stage", "**-join", "**-kubeadm-addons", "**-lb-*"];
            const ran = up(...urns.flatMap((urn) => ["--replace", urn]));
            assert.deepEqual(ran.m1.sort(), ["follow-addons", "found", "join", "prepare", "stage"]);
            assert.doesNotMatch(JSON.stringify(ran), /leave|reset|remove/);
        });

        it("shows no secret, also if the program exports the cluster", () => {
            assert.match(cluster.stack.stateFile(), /"workers":\s*\{\s*"w1"/);
            // The engine copies the stack file's settings into our provider's inputs, and this password is plain there.
            const state = cluster.stack.stateFile().replaceAll(`\\"password\\":\\"${password}`, "");
            for (const text of [said, state]) {
                assert.equal(text.match(`.{0,200}(PRIVATE KEY|client-key-data|${password})`)?.[0], undefined);
            }
        });

        if (runner === "command") {
            it("changes to the plugin only if it is set, and no host joins or leaves", () => {
                writeFileSync(file("Pulumi.yaml"), project);
                assert.deepEqual(cluster.stack.plan(), []);
                configure({ lost: true }, ["w1"], { runner: "plugin" });
                assert.doesNotMatch(JSON.stringify(up()), /found|join|leave|reset|remove/);
                assert.deepEqual(typesOfSteps(), [hostStepType]);
                assert.deepEqual(cluster.stack.plan(), []);
            });
        } else {
            it("refuses to change to remote.Command, before any step is registered", () => {
                const connections = cluster.hosts.connections();
                configure({ lost: true }, ["w1"], { runner: "command" });
                for (const { status, output } of [cluster.stack.pulumi(["preview"]), cluster.stack.up()]) {
                    assert.notEqual(status, 0);
                    assert.equal(output.match(/^ +error: .*cannot change to 'runner: command'/gm)?.length, 1, output);
                }
                assert.deepEqual(typesOfSteps(), [hostStepType]);
                assert.equal(cluster.hosts.connections(), connections);
            });
        }

        function configure(ofWorker = {}, names = ["w1"], changes = {}) {
            const ssh = { port: cluster.hosts.port, privateKeyFile: cluster.hosts.privateKeyFile(loginKey) };
            const config = cluster.config({ ssh, containerd, ...changes }, ["m1"], names);
            Object.assign(config.workers[0], ofWorker);
            cluster.configure(config);
        }

        /** Returns the steps that have run on each host. */
        function up(...options) {
            for (const host of Object.values(hosts)) {
                host.write("ran", "");
            }
            said += cluster.stack.upOrThrow("--diff", ...options).output;
            return Object.fromEntries(
                Object.entries(hosts).map(([name, host]) => [name, host.read("ran").split("\n").filter(Boolean)]),
            );
        }

        function failsAt(name, step, failing = "exit 1", ...options): string {
            const path = `scripts/steps/${step}.sh`;
            const script = hosts[name].read(path);
            hosts[name].write(path, failing);
            const { status, output } = cluster.stack.up(...options);
            hosts[name].write(path, script);
            assert.notEqual(status, 0, output);
            said += output;
            return output;
        }

        function typesOfSteps() {
            const { resources } = JSON.parse(cluster.stack.stateFile()).checkpoint.latest;
            return stepTypes.filter((type) => resources.some((one) => one.type === type));
        }
    });
}
