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
const isRefused = (urn) => /-(node|leave-etcd|deletion-guard)$/.test(urn);
const nameOf = (urn) => urn.split("::").at(-1);
const withOption = (option, urns) => urns.flatMap((urn) => [option, urn]);

describe(`mistakes in Pulumi commands, with the engine, the hosts' guards and runner: ${runner}`, function () {
    this.timeout(each ? 0 : 600_000);

    const saved = ["state", "guarded", "Pulumi.yaml", "Pulumi.slip.yaml"];
    let cluster: StandInCluster;
    let hosts = [];
    let urns: string[];
    /** Steps that some resource runs when it is deleted. */
    let deletes: string[];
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
        deletes = resources.flatMap(({ outputs }) => /\/step (\S+)/.exec(outputs?.delete)?.[1] ?? []);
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
        it(`${command} of a step or certificate undoes nothing`, () =>
            forGroups(
                (urn) => !isKey(urn) && !isRefused(urn),
                (chosen) => {
                    const options = prepare(chosen);
                    twice(() => succeeds("up", ...options));
                },
            ));

        it(`${command} of a membership is refused`, () =>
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

    it("runs a replaced step again, and skips its delete if that is left over for a later run", () => {
        fails(/does not leave/, "up", "--replace", "**-m1-*");
        assert.match(hosts[2].read("ran"), /prepare/);
        assert.match(cluster.stack.export(), /"delete": true/);
        assert.match(succeeds("up", "--replace", "**-hold"), /skips reset/);
        assertNothingUndone();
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
                assert.deepEqual(
                    urns.filter((urn) => !cluster.stack.stateFile().includes(`"${urn}"`)),
                    [],
                );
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
        twice(() => fails(/renamed the component or the project/, "up"));
        fails(/so no host leaves/, "up", "--continue-on-error");
        nameComponent("slip");
        succeeds("up");
        assertNothingUndone();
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
        const { output } = cluster.stack.pulumi(["destroy", "--yes", "--non-interactive"]);
        assert.match(output, /because it is protected/);
        assert.match(output, /preview failed/);
        assert.deepEqual(undone(), ["", "", "", "leave reset", ""]);
        configure({ workers: [] });
        succeeds("up");
        succeeds("destroy");
    });

    it("destroys the cluster after replacements", () => {
        succeeds("up", "--replace", "**-host", "--replace", "**-hold");
        succeeds("destroy");
        const balancer = "remove-peer remove-load-balancer";
        assert.deepEqual(undone(), [balancer, balancer, "reset", "reset", "reset"]);
    });

    it("resets the other hosts with 'destroy --continue-on-error' if one fails", () => {
        hosts[3].write("scripts/step", "exit 1");
        fails(/\(slip-w1-[a-z-]+\):\n +error/, "destroy", "--continue-on-error");
        assert.deepEqual(undone().slice(2), ["reset", "", "reset"]);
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
        cluster.stack.configure({ cluster: cluster.config({ ...settings, ...changes }, ["m1"]), secrets });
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
                .filter((step) => deletes.includes(step))
                .join(" "),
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
