import { resolve } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { commandLine } from "../config/commandLine";
import { version } from "../package.json";
import { type Backends, openStack, type StackOptions } from "./stack/openStack";
import type { Stack } from "./stack/stack";

/** What a clone does differently from the npm package. */
export interface Launcher {
    /** Folder of the Pulumi program, if the user names none. */
    folder: string;
    backends?: Backends;
}

/** Runs the command that this process's arguments name. Its code is loaded only then, so that `--help` is quick. */
export function runCli({ folder, backends }: Launcher = { folder: process.cwd() }): void {
    const program = new Command("kubeadm-ha").version(version).showHelpAfterError().enablePositionalOptions();

    /** @param failure exit status after an error */
    const command = (name: string, summary: string, details: string, failure: number): Command =>
        program
            .command(name)
            .summary(summary)
            .description(`${summary}.\n\n${details}`)
            .configureHelp({ commandUsage: (own) => commandLine(name, own.usage()) })
            .exitOverride(({ exitCode }) => process.exit(exitCode && failure))
            .hook("preAction", (own) => {
                refuseMissingValues(own);
                process.exitCode = failure;
            });

    /** A command on a stack, whose module has `run(stack, options, arguments)`. */
    const onStack = (
        name: string,
        summary: string,
        details: string,
        failure: number,
        load: () => StackCommand,
    ): Command =>
        command(name, summary, details, failure)
            .option("-s, --stack <name>", "default: the selected stack")
            .option("--cwd <folder>", "folder of the Pulumi program", folder)
            .action(async function (this: Command) {
                const stack = await openStack(this.opts<StackOptions>(), backends);
                process.exitCode = await load().run(stack, this.opts() as never, this.args);
            });

    const onCluster: typeof onStack = (...args) =>
        onStack(...args).option("--cluster <name>", "one of several clusters in the stack");

    const more = (one: string, others: string[] = []): string[] => [...others, one];
    const json = (...conflicts: string[]): Option => new Option("--json", "prints JSON").conflicts(conflicts);

    command(
        "bundle",
        "Downloads the programs and images of a Kubernetes version, for hosts without the internet",
        "Verifies checksums, continues after an interruption, and prints the settings for the stack file (docs/hosts.md#bundles). Exit status: 0 if the bundle is complete, else 1.",
        1,
    )
        .argument("<version>", "version of Kubernetes, 1.x.y")
        .option("--arch <name>", "amd64 or arm64; can be repeated; default: this machine's", more)
        .option("--output <folder>", "folder of the bundle; default: bundles/VERSION")
        .addOption(json())
        .action(async (kubernetesVersion, options) => {
            process.exitCode = await require("./bundle/main").run(kubernetesVersion, options);
        });

    onCluster(
        "check",
        "Checks the hosts and the network between them, before anything is built",
        "Changes nothing. Exit status: 0 if all is well, 1 if there are warnings, 2 if something would fail or could not be checked.",
        2,
        () => require("./check/main"),
    )
        .argument("[hosts...]", "names of hosts in the configuration; default: all that are not paused")
        .addOption(json());

    command(
        "check-plan",
        "Describes a plan of 'pulumi preview --json', and refuses a dangerous one",
        "Exit status: 0 if the plan passes, else 1 (docs/team.md#previews-in-ci).",
        1,
    )
        .argument("[plan.json]", "file with the plan; default: stdin")
        .option("--allow-removing-masters", "lets the plan remove masters and etcd members")
        .option("--resources", "also names the resources that change")
        .addOption(json())
        .action(async (file, options) => {
            process.exitCode = await require("./checkPlan/main").run(file, options);
        });

    onCluster(
        "cis",
        "Checks the hosts with the controls of the CIS Kubernetes Benchmark 1.12",
        "Changes nothing (docs/security.md#hardening). Exit status: 0 if no control fails that is not accepted, 1 if one fails, 2 if a host cannot be asked.",
        2,
        () => require("./cis/main"),
    )
        .option("--accept <number>", "control that may fail, for example 1.1.12; can be repeated", more)
        .addOption(json());

    onStack(
        "config",
        "Shows the settings of the stack file, and where each one is from",
        "Secrets are not shown.",
        1,
        () => require("./config/main"),
    )
        .option("--effective", "also shows the settings that have their default")
        .addOption(json());

    onCluster(
        "defragment",
        "Frees the unused space in etcd's database, and clears the alarm NOSPACE",
        "Takes a snapshot, compacts, and defragments one member at a time (docs/snapshots.md#etcds-size). Exit status: 0 if all members are defragmented and etcd accepts writes, else 1.",
        1,
        () => require("./defragment/main"),
    )
        .option(
            "--keep-history <seconds>",
            "age of the oldest revision that stays; the command waits that long",
            seconds,
            60,
        )
        .addOption(json());

    command(
        "init",
        "Writes a project for a list of hosts, or for a running kubeadm cluster",
        "A host is [USER@]HOST[:PORT]. Shows the fingerprints of the hosts for approval, writes the project and known_hosts, selects the stack, and runs check. Overwrites nothing, and changes no host (docs/start.md#write-the-project). Exit status: that of check; 2 if nothing was written.",
        2,
    )
        .option("--master <host>", "host of a master; can be repeated", more)
        .option("--worker <host>", "host of a worker; can be repeated", more)
        .option("--load-balancer <host>", "host that gets nginx; can be repeated", more)
        .option(
            "--virtual-ip <address>",
            "IP address that is shared by the load balancers, or without them by the masters",
        )
        .option("--endpoint <host:port>", "address of your own load balancer")
        .option("--from <host>", "adopts the cluster of this master; other hosts that you name will join it")
        .addOption(new Option("--kubernetes-version <1.x.y>", "default: the newest tested version").conflicts("from"))
        .option("--ssh-key <file>", "private key; default: your SSH agent, else ~/.ssh/id_*")
        .option("--ssh-config <file>", "OpenSSH configuration, such as ~/.ssh/config; then a host can be an alias")
        .option("--settings <file>", "YAML with more settings, as below kubeadm-ha:cluster")
        .addOption(
            new Option(
                "--ci <system>",
                "writes workflows that preview pull requests and check the cluster each night; without hosts, only these",
            ).choices(["github", "gitlab"]),
        )
        .option("-s, --stack <name>", "name of the stack, which is created unless it exists", "prod")
        .option("--cwd <folder>", "folder of the project", folder)
        .option("-y, --yes", "approves the fingerprints without asking")
        .action(async (options) => {
            const check = async (environment: NodeJS.ProcessEnv): Promise<number> => {
                const stack = await openStack({ stack: options.stack, cwd: "." }, async () => [environment]);
                return require("./check/main").run(stack, {}, []);
            };
            process.exitCode = await require("./init/main").run(options, backends, check);
        });

    onCluster(
        "kubeconfig",
        "Writes the kubeconfig of an entry of the setting users",
        "Writes it into the folder kubeconfigs, readable only by you, and prints its path (docs/team.md). Needs no host.",
        1,
        () => require("./userKubeconfig/main"),
    ).argument("<name>", "name of the user");

    onCluster(
        "recover",
        "Brings a cluster back after the loss of etcd's quorum, of data, of all masters, or of Pulumi's state",
        "See docs/emergencies.md and docs/snapshots.md.",
        1,
        () => require("./recover/main"),
    )
        .option("--from <host>", "continues from this remaining master: the one with the newest data")
        .option("--snapshot <name>", "restores this snapshot; default with --all-lost and --key: the newest upload")
        .addOption(new Option("--all-lost", "lets 'pulumi up' create the masters again").conflicts("from"))
        .addOption(
            new Option("--key <file>", "builds the cluster again in this empty stack, from the bucket and this key")
                .conflicts(["from", "allLost", "state", "cluster"])
                .argParser((file) => resolve(file)),
        )
        .option(
            "--rehearse <prefix>",
            "with --key: rehearses on spare machines, with the uploads that have this prefix",
        )
        .option("--start-workloads", "with --rehearse: lets the restored workloads start")
        .addOption(
            new Option("--state", "takes the running cluster of the stack file into this empty stack").conflicts([
                "from",
                "snapshot",
                "allLost",
                "cluster",
            ]),
        )
        .option("-y, --yes", "does not ask for confirmation")
        .hook("preAction", (own) => {
            const { from, snapshot, allLost, state, key, rehearse, startWorkloads } = own.opts();
            if ((rehearse !== undefined && !key) || (startWorkloads && rehearse === undefined)) {
                own.error("error: --rehearse needs --key, and --start-workloads needs --rehearse");
            }
            if (!from && snapshot === undefined && !allLost && !state && !key) {
                own.error("error: --from, --snapshot, --all-lost, --key or --state is missing");
            }
        });

    onCluster(
        "repair",
        "Undoes changes by hand, starts stopped services, and restores Nodes and etcd members",
        "Shows what it would do, and asks. Uses the settings of the last 'pulumi up' (docs/status.md). Exit status: that of status afterwards; 2 if it cannot begin.",
        2,
        () => require("./repair/main"),
    )
        .argument("[hosts...]", "default: all. An etcd member is rebuilt only if its host is named")
        .addOption(new Option("--dry-run", "only shows what it would do").conflicts("yes"))
        .option("-y, --yes", "does not ask for confirmation");

    onCluster(
        "snapshot",
        "Takes a snapshot of etcd on the host of each member, and lists all snapshots",
        "See docs/snapshots.md.",
        1,
        () => require("./snapshot/main"),
    )
        .addOption(new Option("--list", "only lists the snapshots").conflicts(["test", "key"]))
        .option("--test", "only restores the newest one in a temporary etcd, and compares it with the cluster")
        .addOption(
            new Option("--key", "only prints the key that decrypts snapshots in S3. Keep it in a safe").conflicts(
                "test",
            ),
        )
        .addOption(json("key"));

    onCluster(
        "status",
        "Shows the state of the cluster and its hosts",
        "Asks all hosts over SSH, so it works without an API server, too. Changes nothing. Exit status: 0 if all is well, 1 if you should look at something, 2 if something is broken.",
        2,
        () => require("./status/main"),
    )
        .addOption(json("html", "svg"))
        .addOption(new Option("--html", "prints an HTML page with a picture of the cluster").conflicts("svg"))
        .option("--svg", "prints only the picture");

    onCluster(
        "support",
        "Writes one archive for a bug report: status, settings, logs and events, without secrets",
        "Works with dead hosts and without an API server, and changes nothing. Prints the path of the archive, which has at most 10 MiB of logs (docs/status.md#report-a-bug). Exit status: 0 if it is written, else 1.",
        1,
        () => require("./support/main"),
    );

    onCluster(
        "verify",
        "Proves from a pod on each node that pods reach each other, a Service, DNS and the API server",
        "Creates pods, a Service and a NetworkPolicy in kube-system, and removes them (docs/status.md#verify-the-pod-network). Exit status: 0 if all works, 1 if a node is not in both the cluster and the configuration, 2 if something fails or could not be tested.",
        2,
        () => require("./verify/main"),
    )
        .option("--wait <seconds>", "how long a Node may be not Ready, and a probe is repeated", seconds, 30)
        .addOption(json());

    // Without arguments, the list of commands is the answer and no mistake.
    program.parseAsync(process.argv.length > 2 ? process.argv : [...process.argv, "--help"]).catch((error: Error) => {
        console.error(`\n${process.env.KUBEADM_HA_DEBUG ? error.stack : error.message}`);
    });
}

/** commander would take the next flag as the value. */
function refuseMissingValues(command: Command): void {
    for (const { required, long, short, flags } of command.options) {
        const words = process.argv;
        if (required && words.some((word, at) => [long, short].includes(word) && words[at + 1]?.startsWith("-"))) {
            command.error(`error: option '${flags}' argument missing`);
        }
    }
}

function seconds(text: string): number {
    if (!/^\d+$/.test(text) || Number(text) > 3600) {
        throw new InvalidArgumentError("Use a whole number from 0 to 3600.");
    }
    return Number(text);
}

interface StackCommand {
    /** @returns the exit status */
    run(stack: Stack, options: never, args: string[]): Promise<number>;
}
