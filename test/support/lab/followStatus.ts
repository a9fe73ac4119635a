import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { initOf } from "../../../lab/power";
import { cluster } from "./parts";

/** Needs no address of the host. */
export async function on(host: string, command: string) {
    const { name: lab, folder } = cluster.lab;
    const args = [
        "--all",
        `--target=${initOf({ lab, folder, host })}`,
        "env",
        "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
    ];
    return execFileSync("nsenter", [...args, "bash", "-c", command], { encoding: "utf8", stdio: "pipe" });
}

/** Does what `status` says, until it is green. @param first what it must show at first */
export async function followStatus(first?: RegExp) {
    for (let tries = 0; ; tries++) {
        const { status, output } = cluster.stack.status();
        assert.match(output, (tries === 0 && first) || /./);
        if (status === 0) {
            return;
        }
        assert.ok(tries < 12, output);
        const repair = /what to do: run 'npx kubeadm-ha repair (\w+) --stack \w+'/.exec(output);
        const onHost = /^\w+ +(\w+): .*\n +what to do: run '([^']+)' on this host/m.exec(output);
        assert.ok(first || !(repair || onHost), output);
        if (repair) {
            const { stdout, stderr } = cluster.stack.command("repair", repair[1], "--yes");
            assert.doesNotMatch(stdout + stderr, /is not repaired|could not be changed/);
        } else {
            await (onHost ? on(onHost[1], onHost[2]) : sleep(5000));
        }
    }
}

/** Waits until `status` shows this problem, and returns its output. */
export async function statusWith(problem: RegExp): Promise<string> {
    for (let tries = 0; ; tries++) {
        const { output } = cluster.stack.status();
        if (problem.test(output)) {
            return output;
        }
        assert.ok(tries < 15, output);
        await sleep(3000);
    }
}
