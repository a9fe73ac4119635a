import { execFile, execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { withoutResources } from "../support/engine/earlierState";
import { installed, usePackage } from "../support/engine/projects";
import { TestStack } from "../support/engine/stack";
import { configMapsPath, SimulatedCluster } from "./cluster";
import { damage, followStatus } from "./damage";
import { hostsOf, roles, type StackFile, savedFile } from "./edits";
import { RunCheck } from "./invariants";
import { Kubelets } from "./kubelets";
import { simulationUrl } from "./machine";
import { Servers } from "./servers";
import { beforeTheRun, optionsOf, type Run } from "./stories";
import { TroubledRun } from "./troubledRun";
import { waysIn } from "./waysIn";

const addon = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "extra", namespace: "shop" } };
const copy = (from: string, to: string) => execFileSync("sh", ["-c", 'rm -rf "$1" && cp -a "$0" "$1"', from, to]);

/** A stack and its simulated cluster. It needs namespaces of its own, which players.ts provides. */
export class Simulation {
    readonly stack = new TestStack("stories", installed);
    readonly cluster = new SimulatedCluster(this.stack.folder);
    readonly kubelets = new Kubelets(this.cluster);
    private current: TroubledRun;
    private readonly servers = new Servers({
        cluster: this.cluster,
        kubelets: this.kubelets,
        moment: (name) => this.current.moment(name),
        wait: () => this.current.wait(),
        afterBoot: (machine) => this.current.afterBoot(machine),
        beforeLoss: (machine, what) => this.current.beforeLoss(machine, what),
    });
    private saved;
    private isDamaged = false;

    constructor(
        private readonly way = waysIn["the component"],
        private readonly firstFile: StackFile = savedFile,
    ) {}

    /** Creates the cluster with which each story begins. @param commit default: the present code */
    async start(commit?: string) {
        const { stack, cluster } = this;
        usePackage(stack.folder, commit);
        this.way.changeProject?.(stack.folder);
        fs.writeFileSync(this.path("extra.yaml"), JSON.stringify(addon));
        fs.mkdirSync(this.path("keys"));
        for (const key of ["host", "login"]) {
            execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", this.path(`keys/${key}`)]);
        }
        stack.variables = {
            SIMULATION: simulationUrl,
            VAULT_SERVER_URL: simulationUrl,
            NODE_OPTIONS: ["leanProgram.js", "scaledTime.js"]
                .map((file) => `--require "${join(__dirname, file)}"`)
                .join(" "),
            GOGC: "400",
        };
        await this.servers.listen();
        for (const { machine, host, image } of this.way.makesMachines ? [] : hostsOf(this.firstFile)) {
            await cluster.addMachine(machine, host, { image, files: {} }).switchOn();
        }
        const { hasSucceeded, output } = await this.pulumi(this.firstFile, "up");
        if (!hasSucceeded) {
            throw new Error(`The cluster of the stories cannot be created:\n${output}`);
        }
        await cluster.api.call("POST", "/api/v1/namespaces", { metadata: { name: "shop" } });
        const machines = cluster.machines.map(({ name, address, disk }) => [
            name,
            address,
            { ...disk, hasNetwork: true },
        ]);
        this.saved = { machines, members: cluster.members, maxPods: cluster.maxPods };
        copy(this.path("state"), this.path("saved-state"));
        copy(this.path("disks"), this.path("saved-disks"));
    }

    /** Runs a command with this stack file, as the Automation API does: without a preview. Checks no invariants. */
    async pulumi(file: StackFile, command: "up" | "destroy") {
        this.configure(file);
        this.current = new TroubledRun({ edits: [] }, this.stack, this.cluster, this.kubelets);
        const options = command === "destroy" ? ["--run-program"] : [];
        const result = await this.current.pulumi(command, ...options, "--yes", "--skip-preview");
        await Promise.all(this.servers.open);
        return { ...result, moments: [...this.current.moments] };
    }

    /**
     * Runs `pulumi up` with this stack file, and checks the invariants. Afterwards the trouble has ended.
     * @param reached the stack file of the last run that has ended with 0
     */
    async up(run: Run, file: StackFile, reached: StackFile) {
        const { cluster, kubelets } = this;
        const check = new RunCheck(cluster, file, reached, kubelets.replicas, run.flags);
        const current = new TroubledRun(run, this.stack, cluster, kubelets, check);
        this.current = current;
        this.configure(file);
        await this.switchMachines(file);
        await current.look({ isUsersDoing: true });
        if (run.at?.endsWith(beforeTheRun)) {
            await current.beginTrouble();
        }
        const { hasSucceeded, output } = await this.previewAndUp(file, optionsOf(run));
        await Promise.all(this.servers.open);
        await current.look();
        if (run.trouble === "the host goes off" && run.at.endsWith(beforeTheRun) && !hasSucceeded) {
            check.afterRefusal(output, [...current.moments]);
        }

        // With --continue-on-error, Pulumi 3.279 ends with 0 after Ctrl-C among the deletes.
        const isInterrupted = run.trouble === "Ctrl-C" && current.hasTroubleBegun;
        const isComplete = hasSucceeded && !isInterrupted && !run.flags?.includes("--target");
        if (isComplete) {
            check.afterSuccess(await kubelets.settle(), current.changed);
        }
        await kubelets.endTrouble();
        await this.switchMachines(file);
        const moments = [...current.moments].sort();
        current.isOver = true;
        for (const machine of cluster.machines) {
            current.afterBoot(machine);
        }
        this.isDamaged ||= current.hasTroubleBegun && run.trouble in damage;
        await kubelets.settle();
        const isAdvised = !hasSucceeded && output.includes("kubeadm-ha repair");
        const repairs = this.isDamaged || isAdvised ? await followStatus(this.stack) : "";
        const objects = await kubelets.settle();
        if (isComplete) {
            check.compareWithFile(objects, await cluster.list(configMapsPath));
            check.nextPreview(await current.pulumi("preview", "--expect-no-changes"));
        }
        const hasTroubleMissed = Boolean(run.trouble) && !current.hasTroubleBegun;
        const history = current.history.states;
        const faults = check.result(output + repairs);
        return {
            hasSucceeded,
            isComplete,
            output: output + repairs,
            hasRepaired: repairs !== "",
            moments,
            hasTroubleMissed,
            history,
            faults,
        };
    }

    /** A preview costs as much as the run. Only the guard of the disks needs it. */
    private async previewAndUp(file: StackFile, flags: string[]) {
        const changesMachine = hostsOf(file).some(({ name, host, image }) => {
            const machine = this.cluster.at(host);
            return machine && (machine.name !== name || machine.disk.image !== image);
        });
        const ofPreview = flags.filter((flag) => flag !== "--continue-on-error");
        const preview = changesMachine ? await this.current.pulumi("preview", ...ofPreview) : undefined;
        return preview?.hasSucceeded === false
            ? preview
            : this.current.pulumi("up", "--yes", "--skip-preview", ...flags);
    }

    /** A host is off from when the user declares it lost, until its entry is without that again. */
    private async switchMachines(file: StackFile) {
        for (const machine of this.cluster.machines) {
            const entry = hostsOf(file).find(({ host }) => host === machine.address);
            machine.disk.isLost = entry ? entry.lost : machine.disk.isLost;
            if (machine.disk.isLost) {
                await machine.switchOff();
            } else if (!machine.isOn) {
                await machine.switchOn();
                if (machine.disk.kubeletRuns) {
                    await this.kubelets.register(machine);
                }
            }
        }
    }

    scaleApplication(replicas: number) {
        return this.kubelets.scale(replicas);
    }

    /**
     * A `local.Command` cannot be read. The refresh of a real provider drops a machine that is gone, and the dependencies on it.
     * Source: Pulumi's pkg/resource/deploy/deployment_executor.go, rebuildBaseState
     */
    async refresh(file: StackFile) {
        const gone = hostsOf(file).filter(({ host }) => !this.cluster.at(host));
        if (gone.length > 0) {
            const names = new RegExp(`(^|::)(${gone.map(({ machine }) => machine).join("|")})$`);
            const state = withoutResources(this.stack.export(), names);
            // The import needs the secrets provider, which this process serves.
            const options = { cwd: this.stack.programFolder, env: this.stack.environment() };
            const importing = promisify(execFile)("pulumi", ["stack", "import", "--stack", this.stack.name], options);
            importing.child.stdin?.end(state);
            await importing;
        }
    }

    /** Goes back to the saved cluster. */
    async restore() {
        const { cluster } = this;
        await Promise.all(cluster.machines.map((machine) => cluster.removeMachine(machine)));
        copy(this.path("saved-state"), this.path("state"));
        copy(this.path("saved-disks"), this.path("disks"));
        const { machines, members, maxPods } = structuredClone(this.saved);
        Object.assign(cluster, { members, maxPods });
        this.isDamaged = false;
        await Promise.all(machines.map((machine) => cluster.addMachine(...machine).switchOn()));
        await this.kubelets.startOver();
    }

    private configure(file: StackFile) {
        const hostKey = fs.readFileSync(this.path("keys/host.pub"), "utf8").trim();
        const hosts = roles.map((role) => [role, file[role].map((host) => ({ ...host, hostKey }))]);
        const cluster = { ...file, ...Object.fromEntries(hosts), ssh: { privateKeyFile: this.path("keys/login") } };
        // A passphrase would cost the engine more than a second in each run.
        const secrets = { secretsprovider: "hashivault://stories", encryptedkey: btoa("any") };
        fs.writeFileSync(this.path("Pulumi.stories.yaml"), stringify({ ...secrets, config: this.way.config(cluster) }));
    }

    private path(name: string) {
        return join(this.stack.folder, name);
    }
}
