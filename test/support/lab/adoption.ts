import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { HandMadeCluster, type HandMadeOptions } from "./handMade";
import { cluster } from "./parts";

/** Creates a cluster on m1 and w1 with kubeadm alone, and marks its masters in the stack file. */
export async function makeToAdopt(options: HandMadeOptions = {}): Promise<HandMadeCluster> {
    const handMade = new HandMadeCluster(cluster, "m1");
    await handMade.make({ workers: ["w1"], ...options });
    const entries = ["m1", ...(options.masters ?? [])].map((name) => [name, { adopt: true }]);
    cluster.change({ ...cluster.hostsWith(Object.fromEntries(entries)), network: { cni: "none" }, protect: false });
    return handMade;
}

/** Writes the stack file anew with `init --from` m1, and returns the output. @param hosts further ones, by their option */
export function initFrom(hosts: Record<string, string[]> = {}): string {
    const { stack, settings } = cluster;
    const { packages, containerd, kubeadm, ssh } = settings;
    const lab = join(stack.folder, "lab.yaml");
    writeFileSync(
        lab,
        stringify({ packages, containerd, kubeadm: { ignorePreflightErrors: kubeadm.ignorePreflightErrors } }),
    );
    stack.configureOwn({});
    const flags = Object.entries({ from: ["m1"], ...hosts }).flatMap(([option, names]) =>
        names.map((name) => `--${option}=lab@${cluster.addressOf(name)}`),
    );
    const { status, stdout, stderr } = stack.command(
        "init",
        ...flags,
        `--ssh-key=${ssh.privateKeyFile}`,
        `--settings=${lab}`,
        "--yes",
    );
    assert.ok(status <= 1, stdout + stderr);
    cluster.settings = cluster.writtenSettings();
    cluster.change({});
    return stdout + stderr;
}
