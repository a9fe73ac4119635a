import { complete, runStep, type StepRun } from "../hostSteps";
import { findHost } from "../stack/clusterInState";
import type { Stack } from "../stack/stack";
import { judge } from "./judgement";
import { nextSteps, recoveryInWords } from "./recoveryInWords";
import { surveyOf, surveyStep } from "./survey";
import { withoutNodes } from "./withoutNodes";

/** Options of all commands that change a cluster together with its state. */
export interface CommandOptions {
    stack: Stack;
    /** Asks the user to confirm the announced steps. */
    agreed: () => Promise<boolean>;
    say: (words: string) => void;
}

export interface RecoverOptions extends CommandOptions {
    /** The remaining master, by its name in the configuration ("m1") or with the cluster's name ("prod-m1"). */
    from: string;
}

/**
 * Continues a cluster from one master if etcd has lost its quorum for good, and removes the other masters from Pulumi's
 * state. It can run again at any time, and continues where it stopped.
 * @returns the exit status
 * @throws Error with the reason if a recovery is refused
 */
export async function recover({ from, agreed, say, stack }: RecoverOptions): Promise<number> {
    const { cluster, host: master } = findHost(await stack.clusters(say), from, "masters");
    const hosts = [...cluster.masters, ...cluster.loadBalancers];
    const run = (words: Omit<StepRun, "say">) => runStep({ say, ...words });

    say(`Checks ${hosts.map(({ name }) => name).join(", ")} …`);
    const survey = surveyOf(cluster, await run({ hosts, ...surveyStep }));
    const judgement = judge(survey, master.name);
    if ("refusal" in judgement) {
        throw new Error(`${judgement.refusal}\nNothing was changed.`);
    }
    say(`\n${recoveryInWords(survey, master.name, judgement)}`);
    if (!(await agreed())) {
        say("Nothing was changed.");
        return 1;
    }
    const gone = {
        path: "/run/kubeadm-ha/recover.conf",
        mode: "0600",
        content: `GONE='${judgement.gone.join(" ")}'\n`,
    };
    complete(await run({ hosts: [master], step: "recover", files: [gone] }));
    const wiped = cluster.masters.filter(({ name }) => judgement.wiped.includes(name));
    complete(await run({ hosts: wiped, step: "reset --confirmed" }));
    stack.changeState((exported) => withoutNodes(exported, cluster.name, judgement.gone));
    say(nextSteps(master.name, judgement));
    return 0;
}
