import { Command, Option } from "commander";
import { ensure } from "../toolchain/ensure";
import { runMain } from "../toolchain/runMain";
import { provideExamples } from "./examples";
import { Lab } from "./lab";
import { type HostSystem, pieceOf } from "./labFolder";
import { defaultHosts, labHostNames } from "./labHosts";
import { requireLabMachine } from "./requirements";
import { type DebianRelease, debianReleases } from "./rootfs";
import { S3Server } from "./s3Server";
import { statusTable } from "./statusTable";
import { labVmImage } from "./vmImage";

const program = new Command("npm run lab --")
    .description(
        `Hosts on this machine, to try a cluster on. Needs Linux and root.\n\nHosts: ${labHostNames.join(" ")}`,
    )
    .enablePositionalOptions()
    .showHelpAfterError();

/** Options can be before and after the command. */
function withOptions(command: Command): Command {
    const debian = new Option(
        "--debian <release>",
        `for 'up': Debian on hosts that are created (default: ${debianReleases[0]})`,
    );
    const vm = new Option(
        "--vm",
        "for 'up': the hosts that you name are created as virtual machines with their own kernel: slow, and only large enough for workers",
    );
    return command
        .option("--lab <name>", 'a different lab than "dev", with its own addresses (default: $KUBEADM_HA_LAB)')
        .addOption(debian.choices(debianReleases.map(String)))
        .addOption(vm);
}

function command(
    usage: string,
    summary: string,
    run: (lab: Lab, args: string[], system: HostSystem) => Promise<void>,
): Command {
    return withOptions(program.command(usage).description(summary)).action(function (this: Command) {
        const { lab, debian, vm } = this.optsWithGlobals();
        if (lab === "") {
            this.error("error: --lab needs a name");
        }
        if (vm && debian && debian !== labVmImage.version) {
            this.error(`error: a virtual machine has Debian ${labVmImage.version}; leave out --debian or --vm`);
        }
        return run(Lab.open(lab), this.args, vm ? "vm" : (Number(debian ?? debianReleases[0]) as DebianRelease));
    });
}

withOptions(program);
command(
    "up [hosts...]",
    `switch hosts on and wait until they have booted (default: ${defaultHosts.join(" ")})`,
    async (lab, hosts, system) => {
        if (system === "vm" && hosts.length === 0) {
            throw new Error("Name the host, because each virtual machine needs a core: npm run lab -- up w2 --vm");
        }
        requireLabMachine(lab.folder, system); // before a root file system is made, which takes minutes
        await ensure(pieceOf(system));
        await lab.up(hosts.length > 0 ? hosts : defaultHosts, say, system);
    },
);
command("status", "list the hosts and their state", async (lab) => say(describe(lab)));
command("ssh <host> [command...]", "a shell on a host, or a command", async (lab, [host, ...words]) => {
    process.exitCode = await lab.login(host, words);
}).passThroughOptions();
command("stop <hosts...>", "shut down cleanly", (lab, hosts) => onEach(hosts, (host) => lab.stop(host), "is off"));
command("crash <hosts...>", "lose power; data on the disk is kept", (lab, hosts) =>
    onEach(hosts, (host) => lab.crash(host), "has lost power"),
);
command("start <hosts...>", "power on again", (lab, hosts) => onEach(hosts, (host) => lab.start(host, say)));
command("cut <hosts...>", "unplug the network cable", (lab, hosts) =>
    onEach(hosts, (host) => lab.cut(host), "has no network now"),
);
command("heal <hosts...>", "plug it in again", (lab, hosts) =>
    onEach(hosts, (host) => lab.heal(host), "has its network again"),
);
command("examples", "provide the images and manifests of docs/serve-an-application.md", async (lab) => {
    const files = await provideExamples(lab);
    say(`The bundle file:///media/kubeadm-ha/examples has the images. The manifests and the chart are in ${files}.`);
});
command("bucket <host>", "serve an S3 bucket on a host that is in no cluster, until it stops", async (lab, [host]) => {
    const { settings, secretAccessKey } = await S3Server.start(lab, host);
    say(`The setting snapshots.s3: ${JSON.stringify(settings)}\nThe secret s3SecretAccessKey: ${secretAccessKey}`);
});
command("down", "remove everything, disks too", async (lab) => {
    await lab.down(say);
    say(`The lab "${lab.name}" is gone.`);
});

/** Changes all hosts at once, like a power failure. */
async function onEach(hosts: string[], change: (host: string) => Promise<void>, done?: string): Promise<void> {
    await Promise.all(hosts.map(change));
    if (done) {
        say(hosts.map((host) => `${host} ${done}`).join("\n"));
    }
}

function describe(lab: Lab): string {
    const hosts = lab.status();
    const on = hosts.filter((host) => host.on).length;
    return hosts.length === 0
        ? `The lab "${lab.name}" is down. \`npm run lab -- up --lab ${lab.name}\` creates its hosts.`
        : `${statusTable(hosts)}\n\n` +
              `Lab "${lab.name}", ${lab.subnet}.0/24, ${on} of ${hosts.length} hosts on. ssh -F ${lab.sshConfig} HOST`;
}

function say(words: string): void {
    console.log(words);
}

runMain(async () => {
    // Without a command, the list of commands is the answer and no mistake.
    await program.parseAsync(process.argv.length > 2 ? process.argv : [...process.argv, "--help"]);
    return Number(process.exitCode ?? 0);
});
