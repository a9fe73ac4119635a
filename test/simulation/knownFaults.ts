import { takeBack } from "./edits";
import { type Story, stall } from "./stories";

interface OpenFault {
    title: string;
    /** The shortest story that shows it. */
    story: Story;
    /** Is tried on each sentence of a fault, followed by a line for each run of its story. */
    pattern: RegExp;
}

const repeated = { edits: [] };
const takenBack = { edits: [takeBack] };
const goesOn = { flags: ["--continue-on-error"] };

/** Faults of the product that are not mended yet. The story of each must still fail. */
export const openFaults: OpenFault[] = [];

/** Stories that must not fail again, by their fault. A fault that a cheaper test shows needs none. */
export const mendedFaults: Record<string, Story> = {
    "renamed masters pass the guard of their disks": [{ edits: ["renames the masters, with a new image"] }, takenBack],
    "old workers leave although their pods fit on no new one": [
        { edits: ["replaces all workers"], trouble: "no further pod fits", at: "w1: before the run" },
        takenBack,
    ],
    "a node stays cordoned if its removal is interrupted in a wait, and is taken back": [
        { edits: ["removes w2"], trouble: "the engine is killed", at: "the run waits with w2 cordoned" },
        takenBack,
    ],
    "a run ends with 0 although a worker with a new disk has no Node": [
        { edits: ["gives w1 a new instance"], trouble: "the Node vanishes", at: "w1: prepare" },
        repeated,
    ],
    "a run ends with 0 although a node that it has restarted is not Ready": [
        { edits: ["sets maxPods"], trouble: "the Node stays NotReady", at: "w1: maintain has ended" },
        repeated,
    ],
    "a node stays cordoned if its removal fails, and is taken back": [
        { edits: ["removes w2"], trouble: "a step fails", at: "w2: leave", ...goesOn },
        takenBack,
    ],
    "a node stays cordoned if a round is interrupted while a replica moves, and is taken back": [
        { edits: ["starts a patch round"], trouble: "Ctrl-C", at: "the run waits with w2 cordoned" },
        takenBack,
    ],
    "a rollout drains the last replica if the Node of the other worker is gone": [
        { edits: ["upgrades Kubernetes"], trouble: "the Node vanishes", at: "w2: before the run" },
        repeated,
    ],
    "the last worker that runs the application leaves": [{ edits: ["drains w1", "removes w2"] }],
    "a master stays out of the cluster if the run with 'lost: true' fails, and is taken back": [
        { edits: ["loses m2"], trouble: "Ctrl-C", at: "m1: forget has ended" },
        takenBack,
    ],
    "a load balancer that is removed forwards to a master that leaves in the same run": [
        { edits: ["removes m3", "replaces lb1 with lb4"] },
        repeated,
    ],
    "no message says how to get a machine back whose deletion was interrupted": [
        { edits: ["removes m3"], trouble: "Ctrl-C", at: "m3: machine delete" },
        takenBack,
    ],
    "no message says how a master returns that has left the backends in a failed run with 'lost: true'": [
        { edits: ["loses m2", "sets maxPods"], trouble: "the Node vanishes", at: "w1: before the run" },
        { ...takenBack, ...goesOn },
    ],
    "a run changes the masters although a worker is off": [
        { edits: ["sets maxPods"], trouble: "the host goes off", at: "w2: before the run" },
        takenBack,
    ],
    "no command brings a deleted Node back with its role": [
        { edits: ["adds the worker w3"], trouble: "somebody deletes the Node", at: "m3: before the run" },
        repeated,
    ],
    "a worker that has stopped an upgrade holds it up until it is back": [
        { edits: ["upgrades Kubernetes"], trouble: "the host goes off", at: "w2: maintain has drained" },
        { edits: ["pauses w2", "sets maxPods", "starts a patch round"] },
        { edits: ["ends all pauses"] },
    ],
    "a program that stalls resets all hosts": [
        { edits: ["taints w2"], trouble: stall, at: "w1: before the run" },
        repeated,
    ],
    "a rollout drains the last worker that works while one with a new disk is not Ready": [
        {
            edits: ["gives w1 a new instance", "upgrades Kubernetes"],
            trouble: "the Node stays NotReady",
            at: "w1: prepare",
        },
        { ...repeated, trouble: "the Node stays NotReady", at: "w1: before the run" },
        repeated,
    ],
    "a taint is never set after a run with --target": [
        { edits: ["taints w2"], flags: ["--target", "**-w2-host**"] },
        repeated,
    ],
    "a run with a new disk for a worker begins although the master that must remove its Node is off": [
        { edits: ["gives w1 a new instance"], trouble: "the host goes off", at: "m1: before the run" },
        repeated,
    ],
    "a host is not removed if it is marked as lost again after a failed run without the mark": [
        { edits: ["loses w1"], trouble: "Ctrl-C", at: "m1: forget has ended" },
        { ...takenBack, trouble: "a step fails", at: "lb2: departures has ended", ...goesOn },
        takenBack,
    ],
    "a worker keeps its former kubelet settings if --target reaches it before the masters": [
        { edits: ["sets maxPods"], flags: ["--target", "**w2**"] },
        repeated,
    ],
};
