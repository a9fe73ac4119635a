import { strict as assert } from "node:assert";
import type { Run, TestStack } from "../engine/stack";
import type { LabCluster } from "./labCluster";

/** Leaves an empty stack with the same stack file, as docs/emergencies.md#a-lost-state does. Returns the lost state. */
export function loseState(stack: TestStack): string {
    const state = stack.export();
    for (const args of [["rm", "--force", "--preserve-config", "--yes"], ["init"]]) {
        const { status, output } = stack.pulumi(["stack", ...args]);
        assert.equal(status, 0, output);
    }
    return state;
}

/** Runs `npm run recover -- --state` without questions. */
export function recoverState(stack: TestStack): Run {
    const { status, stdout, stderr } = stack.command("recover", "--state", "--yes");
    return { status, output: stdout + stderr };
}

/** Recovers the state and runs `pulumi up`. Returns the output of both. */
export function recoverAndUp(stack: TestStack): string {
    const { status, output } = recoverState(stack);
    assert.equal(status, 0, output);
    return output + stack.upOrThrow().output;
}

/** Puts the lost state into the backend for a while. */
export function withLostState<Result>(stack: TestStack, lost: string, act: () => Result): Result {
    const present = stack.export();
    stack.import(lost);
    try {
        return act();
    } finally {
        stack.import(present);
    }
}

/** Changes if one of these nodes joins again, or if its API server or etcd restarts. */
export function runningOn({ lab }: LabCluster, nodes: string[]): Promise<string[]> {
    const command = "crictl ps --quiet --name '^(etcd|kube-apiserver)$' | sort; stat -c %Y /var/lib/kubeadm-ha/joined";
    return Promise.all(nodes.map(async (node) => (await lab.ssh(node, command)).stdout));
}
