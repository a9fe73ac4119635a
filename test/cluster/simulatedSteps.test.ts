import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { kubectlPath } from "../../toolchain/locate";
import { takeBack } from "../simulation/edits";
import { History } from "../simulation/history";
import { Players } from "../simulation/players";
import { cluster, describePart } from "../support/lab/parts";

const hosts = ["m1", "m2", "m3", "w1", "w2"];

/** How often a node is cordoned depends on the application, which only the simulated cluster has. */
function effectsOf({ hasSucceeded, history }) {
    const subjects = Object.entries(history).map(([name, states]) => [name, [...new Set(states), states.at(-1)]]);
    return { hasSucceeded, ...Object.fromEntries(subjects) };
}

describePart("the simulated steps do the same as the real ones", { hosts }, () => {
    let players: Players;
    before(() => {
        players = new Players(undefined, 1);
    });
    after(() => players?.stop());

    const entries = (changes) => () => cluster.change(cluster.hostsWith(changes));
    const lose = (name) => async () => {
        await cluster.lab.crash(name);
        cluster.noticesLossOf(name);
        entries({ [name]: { lost: true } })();
    };
    const bringBack = (name) => async () => {
        await cluster.lab.start(name);
        entries({ [name]: {} })();
    };

    /** For each edit, what the user does before each run. */
    const stories = {
        "drains w1": [entries({ w1: { drained: true } }), entries({ w1: {} })],
        "removes w2": [entries({ w2: null }), entries({ w2: {} })],
        "removes m3": [entries({ m3: null }), entries({ m3: {} })],
        "loses m2": [lose("m2"), bringBack("m2"), entries({ m2: { reset: true } })],
        "starts a patch round": [
            () => cluster.change({ maintenance: { generation: 1, packages: "none", reboot: "always" } }),
        ],
        "sets maxPods": [() => cluster.change(cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 200 } }))],
    };

    for (const [edit, changes] of Object.entries(stories)) {
        it(`if the user ${edit}`, async () => {
            const { runs, faults } = await players.play([
                { edits: [edit] },
                { edits: changes.length > 1 ? [takeBack] : [] },
            ]);
            assert.deepEqual(faults, []);
            const real = [];
            for (const change of changes) {
                await change();
                real.push(await observedRun());
            }
            assert.deepEqual(runs.map(effectsOf), real.map(effectsOf));
        });
    }

    async function observedRun() {
        const history = new History();
        const noteAll = async () => {
            history.noteAllNodes(JSON.parse(cluster.kubectl("get", "nodes", "--output=json")).items);
            history.note("members", (await cluster.etcdMembers("m1")).join(" ").replaceAll(" started", ""));
            const backends = await cluster.backEnds();
            history.note(
                "backends",
                hosts.filter((name) => backends.includes(`${cluster.addressOf(name)}:6443`)).join(" "),
            );
        };
        await noteAll();
        // Asks again after m1 has restarted.
        const watch = `"$0" --kubeconfig "$1" --server "$2" get --raw '/api/v1/nodes?watch=true'`;
        const args = [kubectlPath(), cluster.kubeconfigFile(), `https://${cluster.addressOf("m1")}:6443`];
        const watcher = spawn("sh", ["-c", `while kill -0 $PPID; do ${watch}; sleep 1; done`, ...args], {
            detached: true,
        });
        createInterface(watcher.stdout).on("line", (line) => {
            const { type, object } = line.endsWith("}}}") ? JSON.parse(line) : {}; // a reboot can cut it off
            if (type === "DELETED") {
                history.note(object.metadata.name, "deleted");
            } else if (object?.status.allocatable && !isRegistering(object)) {
                history.noteNode(object);
            }
        });
        const { status } = await cluster.stack.upWatched().finally(() => process.kill(-watcher.pid));
        await noteAll();
        return { hasSucceeded: status === 0, history: history.states };
    }

    /** kubeadm taints a master's Node a moment after kubelet has created it. */
    const isRegistering = ({ metadata, spec }) =>
        metadata.name[0] === "m" && !/control-plane/.test(JSON.stringify(spec));
});
