// The cluster on which the mistakes are made. Each test begins with the same saved state and hosts.
import { strict as assert } from "node:assert";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withoutResources } from "../support/engine/earlierState";
import { guardedHosts } from "../support/engine/guardedHosts";
import { StandInCluster } from "../support/engine/standInCluster";

/** Each resource by itself needs hundreds of runs. By default, those with the same expected result share one. */
const each = process.env.MISTAKES ? new RegExp(process.env.MISTAKES) : undefined;

const runner = process.env.RUNNER ?? "plugin";

export const isKey = (urn) => /(::slip-id|-ca|ca-key|service-account-key|encryption-key|snapshot-key)$/.test(urn);
export const withOption = (option, urns) => urns.flatMap((urn) => [option, urn]);
const nameOf = (urn) => urn.split("::").at(-1);

const saved = ["state", "guarded", "Pulumi.yaml", "Pulumi.slip.yaml"];

export let cluster: StandInCluster;
export let hosts = [];
export let urns: string[];
export let olderState: string;

/** The variables above are set while these tests run. */
export function describeMistakes(title: string, tests: () => void) {
    describe(`${title}, with the engine, the hosts' guards and runner: ${runner}`, function () {
        this.timeout(each ? 0 : 600_000);

        before(async () => {
            cluster = await StandInCluster.start("slip");
            cluster.stack.variables.GOGC = "400";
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
            urns = resources
                .filter(({ custom, type }) => custom && !type.includes(":providers:"))
                .map(({ urn }) => urn);
            for (const host of hosts) {
                host.write("ran", "");
            }
            copy("", ".saved");
        });
        beforeEach(() => copy(".saved", ""));
        after(() => cluster?.remove());

        tests();
    });
}

export function configure(changes = {}) {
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

export function forGroups(select, test) {
    const all = urns.filter(select);
    assert.notDeepEqual(all, []);
    for (const chosen of each ? all.filter((urn) => each.test(nameOf(urn))).map((urn) => [urn]) : [all]) {
        console.log(`      (${each ? nameOf(chosen[0]) : `${chosen.length} resources`})`);
        copy(".saved", "");
        test(chosen);
        assertNothingUndone();
    }
}

export function forget(chosen) {
    if (chosen.length === 1) {
        succeeds("state", "delete", chosen[0], "--target-dependents");
    } else {
        const names = new RegExp(`(^|::)(${chosen.map(nameOf).join("|")})$`);
        cluster.stack.import(withoutResources(cluster.stack.export(), names));
    }
}

export function undone() {
    const steps = (host) => host.read("ran").split("\n");
    return hosts.map((host) =>
        steps(host)
            .filter((step) => /^(leave|reset|remove-|uncordon|forget-snapshot-store)/.test(step))
            .join(" "),
    );
}

export function assertAllInState() {
    const state = cluster.stack.stateFile();
    assert.deepEqual(
        urns.filter((urn) => !state.includes(`"${urn}"`)),
        [],
    );
}

export function assertNothingUndone() {
    assert.deepEqual(undone(), ["", "", "", "", ""]);
}

export function assertNames(chosen, output) {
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

export function succeeds(...args) {
    const { status, output } = run(args);
    assert.equal(status, 0, output);
    return output;
}

export function fails(message, ...args) {
    const { status, output } = run(args);
    assert.ok(status !== 0 && message.test(output), output);
    return output;
}

export function twice(act) {
    act();
    act();
}

/** The program takes the name from the stack's output. */
export function nameComponent(name) {
    const state = JSON.parse(cluster.stack.export());
    state.deployment.resources.find(({ type }) => type === "pulumi:pulumi:Stack").outputs.clusterName = name;
    cluster.stack.import(JSON.stringify(state));
}

export function edit(name, from, to) {
    const file = join(cluster.stack.folder, name);
    writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
}

function copy(from, to) {
    for (const path of saved.map((name) => join(cluster.stack.folder, name))) {
        rmSync(path + to, { recursive: true, force: true });
        cpSync(path + from, path + to, { recursive: true });
    }
}
