import { strict as assert } from "node:assert";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withoutResources } from "../support/engine/earlierState";
import { guardedHosts } from "../support/engine/guardedHosts";
import { StandInCluster } from "../support/engine/standInCluster";

/** Each resource by itself needs hundreds of runs. By default, those with the same expected result share one. */
const each = process.env.MISTAKES ? new RegExp(process.env.MISTAKES) : undefined;

const runner = process.env.RUNNER ?? "plugin";

const isKey = (urn) => /(::slip-id|-ca|ca-key|service-account-key|encryption-key|snapshot-key)$/.test(urn);
const isRefused = (urn) => urn.endsWith("-deletion-guard");
const nameOf = (urn) => urn.split("::").at(-1);
const withOption = (option, urns) => urns.flatMap((urn) => [option, urn]);

describe(`mistakes in Pulumi commands, with the engine, the hosts' guards and runner: ${runner}`, function () {
    this.timeout(each ? 0 : 600_000);

    const saved = ["state", "guarded", "Pulumi.yaml", "Pulumi.slip.yaml"];
    let cluster: StandInCluster;
    let hosts = [];
    let urns: string[];
    let olderState: string;

    before(async () => {
        cluster = await StandInCluster.start("slip");
        const folder = join(cluster.stack.folder, "guarded");
        hosts = guardedHosts(
            folder,
            [9, 10, 11, 21, 31].map((number) => `127.0.0.${number}`),
        );
        cluster.hosts.runWith(`bash ${join(__dirname, "../support/engine/guardedHost.sh")} ${folder}`);
        configure({ workers: [] });
        cluster.stack.upOrThrow();
        olderState = cluster.stack.export();
        configure();
        cluster.stack.upOrThrow();
        const { resources } = JSON.parse(cluster.stack.export()).deployment;
        urns = resources.filter(({ custom, type }) => custom && !type.includes(":providers:")).map(({ urn }) => urn);
        for (const host of hosts) {
            host.write("ran", "");
        }
        copy("", ".saved");
    });
    beforeEach(() => copy(".saved", ""));
    after(() => cluster?.remove());

    const replacements = {
        "--replace": (chosen) => withOption("--replace", chosen),
        "state taint": (chosen) => {
            succeeds("state", "taint", ...chosen);
            return [];
        },
    };
    for (const [command, prepare] of Object.entries(replacements)) {
        it(`${command} of a step, record or certificate undoes nothing`, () =>
            forGroups(
                (urn) => !isKey(urn) && !isRefused(urn),
                (chosen) => {
                    const options = prepare(chosen);
                    twice(() => succeeds("up", ...options));
                },
            ));

        it(`${command} of the deletion guard is refused`, () =>
            forGroups(isRefused, (chosen) => {
                const options = prepare(chosen);
                twice(() => fails(/what to do: .*without --replace.*untaint/, "up", ...options));
                succeeds("state", "untaint", ...chosen);
                succeeds("up");
            }));

        it(`${command} of a CA, a key or the id is refused in the preview`, () =>
            forGroups(isKey, (chosen) =>
                assertNames(chosen, fails(/without --replace/, "preview", ...prepare(chosen))),
            ));
    }

    it("runs a replaced step again, and undoes nothing if the old record is left over for a later run", () => {
        hosts[2].write("scripts/steps/maintain.sh", "exit 1");
        fails(/slip-m1-node/, "up", "--replace", "**-m1-*");
        assert.match(hosts[2].read("ran"), /prepare/);
        assert.match(cluster.stack.export(), /"delete": true/);
        hosts[2].write("scripts/steps/maintain.sh", "");
        succeeds("up");
        assert.doesNotMatch(cluster.stack.export(), /"delete": true/);
        assertNothingUndone();
    });

    it("stores no command for a deletion, except the guard's", () => {
        const { resources } = JSON.parse(cluster.stack.export("--show-secrets")).deployment;
        const commands = resources.flatMap(({ inputs, outputs }) =>
            [inputs?.delete ?? [], outputs?.delete ?? []].flat(),
        );
        assert.deepEqual([...new Set(commands.map((command) => /\/step (.*)/.exec(command)[1]))], ["refuse-deletion"]);
    });

    it("deletes nothing in a destroy without --run-program, and names that option", () => {
        twice(() => assert.match(cluster.stack.pulumi(["destroy", "--yes", "--skip-preview"]).output, /--run-program/));
        assertAllInState();
        assertNothingUndone();
    });

    it("deletes nothing of a cluster that the program no longer has", () => {
        const program = join(cluster.stack.folder, "index.js");
        const before = readFileSync(program);
        writeFileSync(program, "");
        try {
            fails(/slip-remove-host/, "up");
            assertAllInState();
            fails(/slip-remove-host/, "up", "--continue-on-error");
            fails(/slip-remove-host/, "destroy");
        } finally {
            writeFileSync(program, before);
        }
        succeeds("up");
        assertNothingUndone();
    });

    it("keeps a host whose successor fails, also with --continue-on-error", () => {
        configure({ workers: [{ name: "w2", host: "127.0.0.22", hostKey: cluster.hosts.hostKey }] });
        fails(/slip-w2-host/, "up", "--continue-on-error"); // that host has no scripts
        assertAllInState();
        assertNothingUndone();
    });

    it("tells a removal to run 'pulumi up' with a changed key first, and not that the host is lost", () => {
        const state = JSON.parse(cluster.stack.export("--show-secrets"));
        const { inputs } = state.deployment.resources.find(({ urn }) => urn.endsWith("-w1-record"));
        const login = JSON.parse(inputs.input.login.plaintext);
        login.connection.user = "former";
        inputs.input.login.plaintext = JSON.stringify(login);
        cluster.stack.import(JSON.stringify(state));
        assert.doesNotMatch(fails(/run 'pulumi up' with the new one/, "destroy"), /lost/);
    });

    it("refuses --replace '**', and asks no host about a key that was replaced without a preview", () => {
        const state = cluster.stack.export();
        assertNames(urns.filter(isKey), fails(/without --replace/, "preview", "--replace", "**"));
        const connections = cluster.hosts.connections();
        fails(/stack import/, "up", "--replace", "**-snapshot-key");
        fails(/stack import/, "up");
        assert.equal(cluster.hosts.connections(), connections);
        twice(() => fails(/stack import|another cluster/, "up", "--replace", "**"));
        cluster.stack.import(state);
        assert.deepEqual(cluster.stack.plan(), []);
        assertNothingUndone();
    });

    it("refuses destroy --target", () =>
        forGroups(
            (urn) => !urn.endsWith("::slip-id"),
            (chosen) => {
                const options = [...withOption("--target", chosen), "--target-dependents"];
                twice(() => fails(/what to do: to remove a host, delete its entry/, "destroy", ...options));
                assertAllInState();
            },
        ));

    it("creates a step or certificate again after state delete", () =>
        forGroups(
            (urn) => !isKey(urn),
            (chosen) => {
                forget(chosen);
                twice(() => succeeds("up"));
            },
        ));

    it("refuses a new CA, key or id after state delete", () =>
        forGroups(isKey, (chosen) => {
            forget(chosen);
            twice(() => assertNames(chosen, fails(/stack import/, "up")));
        }));

    it("continues from an older state", () => {
        cluster.stack.import(olderState);
        twice(() => succeeds("up"));
        assertNothingUndone();
    });

    it("refuses a component that is renamed without an alias, until that is undone", () => {
        nameComponent("renamed");
        twice(() => fails(/belongs to the cluster slip .* renamed the component/, "up"));
        fails(/renamed the component/, "up", "--continue-on-error");
        nameComponent("slip");
        succeeds("up");
        assertNothingUndone();
    });

    it("refuses to give a host's name another role", () => {
        const w1 = { name: "w1", host: "127.0.0.21", hostKey: cluster.hosts.hostKey };
        configure({ workers: [], loadBalancers: [{ ...w1, name: "lb", host: "127.0.0.9" }, w1] });
        fails(/w1 has the role worker/, "preview");
    });

    it("completes a removal that has failed in the run that renamed the cluster", () => {
        const program = join(cluster.stack.folder, "index.js");
        const before = readFileSync(program);
        const script = hosts[3].read("scripts/step");
        const settings = { ...configure({ workers: [] }), s3SecretAccessKey: "not-a-real-key" };
        const args = `"renamed", ${JSON.stringify(settings)}, { aliases: [{ name: "slip" }] }`;
        writeFileSync(
            program,
            `module.exports = async () => void (await require("kubeadm-ha").KubeadmCluster.create(${args}));`,
        );
        try {
            hosts[3].write("scripts/step", "exit 1");
            fails(/error: .*w1: /, "up");
            hosts[3].write("scripts/step", script);
            succeeds("up");
        } finally {
            writeFileSync(program, before);
        }
        assert.equal(undone()[3], "leave reset");
    });

    it("refuses a renamed project", () => {
        edit("Pulumi.yaml", /^name: kubeadm-ha/m, "name: renamed");
        fails(/no stack named/, "up");
        assert.equal(cluster.stack.pulumi(["stack", "init"]).status, 0);
        configure();
        edit("Pulumi.slip.yaml", /kubeadm-ha:/g, "renamed:");
        twice(() => fails(/renamed the component or the project/, "up"));
        succeeds("destroy");
        assertNothingUndone();
    });

    it("refuses a state of a newer format in the preview", () => {
        cluster.stack.import(cluster.stack.export().replace(/"format": \d+/, '"format": 999'));
        fails(/A newer version of kubeadm-ha has written this stack's state/, "preview");
    });

    it("refuses to destroy without 'protect: false', but removes a host", () => {
        configure({ protect: undefined, workers: [] });
        succeeds("up");
        fails(/protect: false/, "destroy");
        fails(/protect: false/, "destroy", "--continue-on-error");
        fails(/protect: false/, "destroy", "--exclude-protected");
        // The engine prints the errors of different resources in random order.
        const { output } = cluster.stack.pulumi(["destroy", "--run-program", "--yes", "--non-interactive"]);
        assert.match(output, /because it is protected/);
        assert.match(output, /preview failed/);
        assert.deepEqual(undone(), ["", "", "", "leave reset", ""]);
        configure({ workers: [] });
        succeeds("up");
        succeeds("destroy");
    });

    it("warns in the preview of a destroy, and in no other, and changes no host in either", () => {
        const options = ["--run-program", "--preview-only", "--non-interactive", "--color", "never"];
        const { output } = cluster.stack.pulumi(["destroy", ...options]);
        assert.equal(output.match(/^ +warning: This is a destroy, which wipes the hosts/gm)?.length, 1, output);
        assert.doesNotMatch(succeeds("preview", "--replace", "**-record"), /This is a destroy/);
        configure({ workers: [] });
        assert.doesNotMatch(succeeds("preview"), /This is a destroy/);
        assertNothingUndone();
    });

    it("destroys the cluster after replacements", () => {
        succeeds("up", "--replace", "**-host", "--replace", "**-record");
        succeeds("destroy");
        const balancer = "remove-load-balancer";
        assert.deepEqual(undone(), [balancer, balancer, "reset", "reset", "reset"]);
    });

    it("resets the other hosts with 'destroy --continue-on-error' if one fails", () => {
        hosts[3].write("scripts/step", "exit 1");
        fails(/error: .*w1: /, "destroy", "--continue-on-error");
        assert.deepEqual(undone().slice(2, 4), ["reset", ""]);
    });

    it("completes a destroy that has failed, and resets no host twice", () => {
        const script = hosts[3].read("scripts/step");
        hosts[3].write("scripts/step", "exit 1");
        fails(/error: .*w1: /, "destroy");
        hosts[3].write("scripts/step", script);
        succeeds("destroy");
        const balancer = "remove-load-balancer";
        assert.deepEqual(undone(), [balancer, balancer, "reset", "reset", "reset"]);
    });

    function configure(changes = {}) {
        const host = (name, number) => ({ name, host: `127.0.0.${number}`, hostKey: cluster.hosts.hostKey });
        const settings = {
            runner,
            loadBalancer: undefined,
            loadBalancers: [host("lb", 9), host("lb2", 10)],
            virtualIp: { address: "127.0.0.8" },
            workers: [{ ...host("w1", 21), drained: true }],
            etcd: { topology: "external" as const, hosts: [host("e1", 31)] },
            snapshots: { s3: { endpoint: "https://127.0.0.7", bucket: "snapshots", accessKeyId: "id" } },
        };
        const secrets = { s3SecretAccessKey: "not-a-real-key" };
        const config = cluster.config({ ...settings, ...changes }, ["m1"]);
        cluster.stack.configure({ cluster: config, secrets });
        return config;
    }

    function forGroups(select, test) {
        const all = urns.filter(select);
        assert.notDeepEqual(all, []);
        for (const chosen of each ? all.filter((urn) => each.test(nameOf(urn))).map((urn) => [urn]) : [all]) {
            console.log(`      (${each ? nameOf(chosen[0]) : `${chosen.length} resources`})`);
            copy(".saved", "");
            test(chosen);
            assertNothingUndone();
        }
    }

    function forget(chosen) {
        if (chosen.length === 1) {
            succeeds("state", "delete", chosen[0], "--target-dependents");
        } else {
            const names = new RegExp(`(^|::)(${chosen.map(nameOf).join("|")})$`);
            cluster.stack.import(withoutResources(cluster.stack.export(), names));
        }
    }

    function undone() {
        const steps = (host) => host.read("ran").split("\n");
        return hosts.map((host) =>
            steps(host)
                .filter((step) => /^(leave|reset|remove-|uncordon|forget-snapshot-store)/.test(step))
                .join(" "),
        );
    }

    function assertAllInState() {
        const state = cluster.stack.stateFile();
        assert.deepEqual(
            urns.filter((urn) => !state.includes(`"${urn}"`)),
            [],
        );
    }

    function assertNothingUndone() {
        assert.deepEqual(undone(), ["", "", "", "", ""]);
    }

    function assertNames(chosen, output) {
        assert.doesNotMatch(output, /error serializing/);
        const named = /cannot work with a new ([^:]*):/.exec(output)?.[1].split(", ") ?? [];
        assert.deepEqual(
            chosen.map(nameOf).filter((name) => !named.includes(name)),
            [],
            output,
        );
    }

    function run(args) {
        const unattended = { preview: [], state: ["--yes"] }[args[0]] ?? ["--yes", "--skip-preview"];
        if (args[0] === "destroy") {
            unattended.push("--run-program");
        }
        return cluster.stack.pulumi([...args, ...unattended, "--non-interactive", "--color", "never"]);
    }

    function succeeds(...args) {
        const { status, output } = run(args);
        assert.equal(status, 0, output);
        return output;
    }

    function fails(message, ...args) {
        const { status, output } = run(args);
        assert.ok(status !== 0 && message.test(output), output);
        return output;
    }

    function twice(act) {
        act();
        act();
    }

    /** The program takes the name from the stack's output. */
    function nameComponent(name) {
        const state = JSON.parse(cluster.stack.export());
        state.deployment.resources.find(({ type }) => type === "pulumi:pulumi:Stack").outputs.clusterName = name;
        cluster.stack.import(JSON.stringify(state));
    }

    function edit(name, from, to) {
        const file = join(cluster.stack.folder, name);
        writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
    }

    function copy(from, to) {
        for (const path of saved.map((name) => join(cluster.stack.folder, name))) {
            rmSync(path + to, { recursive: true, force: true });
            cpSync(path + from, path + to, { recursive: true });
        }
    }
});
