import { strict as assert } from "node:assert";
import { join } from "node:path";
import { nameInUrn } from "../../components/pulumi/nameInUrn";
import { kindOf } from "../../components/pulumi/resourceNames";
import { type HostStepName, hostStepsWhere, steps } from "../../components/pulumi/steps";
import { guardedHosts } from "../support/engine/guardedHosts";
import { StandInCluster } from "../support/engine/standInCluster";

const [active, drained, paused] = ["w1", "w2", "w3"];
const workers = [active, drained, paused];
const addressOf = (worker: string) => `127.0.0.2${worker[1]}`;

/** The steps whose resources a worker can have. Only an adopted cluster has `containerd`. */
const ofWorker: HostStepName[] = [
    ...hostStepsWhere(({ on }) => on.includes("worker")).filter((name) => name !== "containerd"),
    "forget-former",
];
const all = [...ofWorker, "record", "machine", "paused"];

/** Their replacement deletes a record. */
const deleting = ["record", ...ofWorker.filter((name) => steps[name].undo)];
const others = all.filter((kind) => !deleting.includes(kind));

/** Each has the kinds that one run replaces. Those without a record share a run, unless MISTAKES is set. */
const cases: string[][] = [
    ...deleting.map((kind) => [kind]),
    ...(process.env.MISTAKES ? others.map((kind) => [kind]) : [others]),
    all,
];

for (const runner of ["command", "plugin"] as const) {
    describe(`--replace of the resources of an active, a drained and a paused worker (runner: ${runner}) @long`, function () {
        this.timeout(600_000);
        this.bail(true); // each test continues from the previous one

        let cluster: StandInCluster;
        let hosts = [];
        let urns: string[];
        let ofPaused: unknown;

        const resources = () => JSON.parse(cluster.stack.export("--show-secrets")).deployment.resources;
        const kindOn = (worker: string, urn: string) => kindOf(nameInUrn(urn), `swap-${worker}`);
        const urnsOf = (kinds: string[], among = workers) =>
            urns.filter((urn) => among.some((worker) => kinds.includes(kindOn(worker, urn))));
        const replacing = (chosen: string[]) => chosen.flatMap((urn) => ["--replace", urn]);
        const ran = (worker: string): string[] =>
            hosts[workers.indexOf(worker)].read("ran").split("\n").filter(Boolean);

        function configure(entries: Record<string, object>) {
            const settings = { runner, maintenance: { generation: 1 } };
            const config = cluster.config(settings, ["m1"], workers);
            const listed = config.workers.map((one) => ({
                ...one,
                reset: true,
                instance: "second",
                ...entries[one.name],
            }));
            cluster.configure({ ...config, workers: listed });
        }

        /** The commands of its steps, and its records. */
        function stateOfPaused() {
            const plain = (value) => (value?.plaintext ? plain(JSON.parse(value.plaintext)) : value);
            const own = resources().filter(({ urn }) => ![undefined, "paused"].includes(kindOn(paused, urn)));
            return own
                .map(({ urn, outputs = {}, ...flags }) => {
                    const { input, update, delete: last } = outputs;
                    const record = Object.entries(plain(input) ?? {}).map(([key, value]) => [key, plain(value)]);
                    return [nameInUrn(urn), flags.delete, flags.pendingReplacement, update, last, record.sort()];
                })
                .sort();
        }

        function assertNothingUndone() {
            const deletes = ["leave", "reset", "uncordon"];
            assert.deepEqual(
                workers.map((worker) => ran(worker).filter((step) => worker === paused || deletes.includes(step))),
                [[], [], []],
            );
        }

        before(async () => {
            cluster = await StandInCluster.start("swap");
            const folder = join(cluster.stack.folder, "guarded");
            hosts = guardedHosts(folder, [...workers.map(addressOf), "127.0.0.10", "127.0.0.11"]).slice(0, 3);
            cluster.hosts.runWith(`bash ${join(__dirname, "../support/engine/guardedHost.sh")} ${folder}`);
            configure(Object.fromEntries(workers.map((worker) => [worker, { instance: "first" }])));
            cluster.stack.upOrThrow();
            configure({ [drained]: { drained: true }, [paused]: { drained: true } });
            cluster.stack.upOrThrow();
            // The first replacement is in the run that pauses it. The others find it paused in the state.
            configure({ [drained]: { drained: true }, [paused]: { drained: true, paused: true } });
            urns = resources().map(({ urn }) => urn);
            urns.push(urnsOf(["machine"], [paused])[0].replace(/machine$/, "paused"));
            ofPaused = stateOfPaused();
            for (const host of hosts) {
                host.write("ran", "");
            }
        });
        after(() => cluster?.remove());

        it("has a case for each of their resources, and each case has a resource", () => {
            const kinds = workers.flatMap((worker) => urns.flatMap((urn) => kindOn(worker, urn) ?? []));
            assert.deepEqual([...new Set(kinds)].sort(), all.toSorted());
        });

        for (const kinds of cases) {
            it(`undoes nothing: ${kinds === all ? "all together" : kinds.join(", ")}`, () => {
                // With the option, the paused worker's refusal does not keep the engine from the others.
                const { output } = cluster.stack.up("--continue-on-error", ...replacing(urnsOf(kinds)));
                for (const worker of workers.filter((one) => urnsOf(kinds, [one]).length > 0)) {
                    assert.match(output, new RegExp(`^ *(\\+\\+|--|\\+-) +\\S+ swap-${worker}-`, "m"));
                }
                assertNothingUndone();
            });
        }

        it("leaves no delete that the next run would carry out, and the paused one as it was", () => {
            cluster.stack.upOrThrow();
            assertNothingUndone();
            assert.deepEqual(stateOfPaused(), ofPaused);
            assert.deepEqual(
                resources().filter((one) => one.delete),
                [],
            );
        });

        it("is refused in the preview for the paused one", () => {
            const { status, output } = cluster.stack.pulumi(["preview", ...replacing(urnsOf(["host", "record"]))]);
            assert.notEqual(status, 0, output);
            assert.deepEqual(
                [...new Set(output.match(/\w+(?= is paused, so its steps cannot be replaced)/g))],
                [paused],
            );
            assert.doesNotMatch(output, /^\s+at .*:\d+/m);
        });
    });
}
