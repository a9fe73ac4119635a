import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline/promises";
import { commandLine } from "../toolchain/commandLine";
import { parseRequest, refuseTogether } from "../toolchain/parseRequest";
import { runMain } from "../toolchain/runMain";
import { forgetLostCluster } from "./allLost";
import { recover } from "./recover";
import { restore } from "./restore";

const usage = `${commandLine("recover", "--from HOST [--stack NAME] [--cwd FOLDER] [--yes]")}
${commandLine("recover", "--snapshot NAME [--from HOST] …")}
${commandLine("recover", "--all-lost …")}

The first form continues a cluster from one remaining master if etcd has lost its quorum for good. The second form
restores a snapshot of etcd. The third form lets 'pulumi up' create the masters again after all of them were lost. See
docs/recovery.md and docs/operations/snapshots.md.

  --from HOST       name of the remaining master; if there are several, the one with the newest data
  --snapshot NAME   name of a snapshot on a master or in S3 ('${commandLine("snapshot", "--list")}')
  --all-lost        no master will come back
  --stack NAME      default: the selected stack
  --cwd FOLDER      folder of the Pulumi program; default: this project
  --yes             does not ask for confirmation`;

async function main(): Promise<number> {
    const { values } = parseRequest(usage, {
        from: { type: "string" },
        snapshot: { type: "string" },
        "all-lost": { type: "boolean" },
        yes: { type: "boolean", short: "y" },
    });
    const { from, snapshot, "all-lost": allLost, stack, cwd, yes } = values;
    refuseTogether(usage, { "all-lost": allLost, snapshot });
    refuseTogether(usage, { "all-lost": allLost, from });
    const options = {
        stack,
        folder: cwd,
        agreed: yes ? async () => true : ask,
        say: (words: string) => console.log(words),
    };
    if (allLost) {
        return forgetLostCluster(options);
    }
    if (snapshot !== undefined) {
        return restore({ ...options, from, snapshot });
    }
    if (!from) {
        throw new Error(`--from HOST, --snapshot NAME or --all-lost is missing\n\n${usage}`);
    }
    return recover({ ...options, from });
}

async function ask(): Promise<boolean> {
    if (!stdin.isTTY) {
        throw new Error(
            "There is no terminal to ask for confirmation. Nothing was changed. Use --yes to continue without it.",
        );
    }
    const questions = createInterface({ input: stdin, output: stdout });
    try {
        const answer = await new Promise<string>((resolve) => {
            questions.on("close", () => resolve("no")); // Ctrl-C, Ctrl-D
            questions.question("Continue? [y/N] ").then(resolve, () => resolve("no"));
        });
        return /^y(es)?$/i.test(answer.trim());
    } finally {
        questions.close();
    }
}

runMain(main);
