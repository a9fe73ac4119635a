import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { onlyCluster, type Stack } from "../stack/stack";

const folder = "kubeconfigs";

export async function run(stack: Stack, { cluster }: { cluster?: string }, [name]: string[]): Promise<number> {
    const { kubeconfigs = [] } = onlyCluster(stack.clustersInState());
    const login = kubeconfigs.find((one) => one.name === name);
    if (!login) {
        const known = kubeconfigs.map((one) => one.name).join(", ") || "none";
        throw new Error(
            `The stack ${stack.name} has no user ${name}. Its users: ${known}. Add it to cluster.users, and run 'pulumi up' (docs/team.md).`,
        );
    }
    if (login.end && Date.parse(login.end) < Date.now()) {
        throw new Error(`The login ${name} has ended at ${login.end}. Change its 'until', and run 'pulumi up'.`);
    }
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // The project's own .gitignore may not know this folder.
    writeFileSync(join(folder, ".gitignore"), "*\n");
    const file = resolve(folder, `${[name, stack.name, ...(cluster ? [cluster] : [])].join("-")}.yaml`);
    // An existing file would keep its mode.
    rmSync(file, { force: true });
    writeFileSync(file, login.text, { mode: 0o600, flag: "wx" });
    console.log(file);
    return 0;
}
