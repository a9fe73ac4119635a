import * as pulumi from "@pulumi/pulumi";
import type { Tree } from "../../../config/files/tree";
import { writeYaml } from "../../../config/files/writeYaml";
import { activeWorkers } from "../../../config/pools";
import type { NodeConfig } from "../../../config/schema/cluster";
import { masked } from "../../../config/validation/secrets";
import { availabilityWarnings } from "../../adoption/availability";
import { type Difference, differencesInWords } from "../../adoption/differences";
import { NodeReader, type RunningMaster } from "../../adoption/nodeReader";
import {
    checkManagedSettings,
    checkNewMaster,
    checkStoredSettings,
    type DueChanges,
} from "../../adoption/settingsCheck";
import { filesOfStack } from "../../adoption/stackSettings";
import { showStatus } from "../../pulumi/status";
import { AnyMaster } from "../../ssh/anyMaster";
import type { ClusterInputs } from "../clusterInputs";
import { outdatedNodes, type PreviousCluster } from "../previousCluster";
import type { Run } from "../run";

const remedy =
    "Add each to the stack's setting that is named, and its files to kubeadm.files, as secrets. Or remove it from the node, if nothing needs it. Then run 'pulumi up' again. See docs/adopting.md, Settings that were changed by hand.";

/** Refuses a run in which an adopted cluster would lose a setting that it runs with. Other runs open no connection. */
export class AdoptionGuard {
    private readonly inputs: ClusterInputs;
    private readonly cluster: pulumi.Resource;
    private readonly reader: NodeReader;

    constructor(private readonly run: Run) {
        this.inputs = run.inputs;
        this.cluster = run.cluster;
        this.reader = NodeReader.overSsh(run.inputs.access);
    }

    /** Every step waits for this. It records that the cluster becomes managed. @throws RunError */
    beforeSteps(): Promise<void> {
        const { name, plan } = this.inputs;
        const { work, previous } = this.run;
        return this.run.afterChecks(async () => {
            if (plan.adoption && !previous.isManaged && work.mayConnect) {
                await this.checkManaged().catch(failUnread);
            }
            if (plan.adoption) {
                const record = new pulumi.Stash(`${name}-managed`, { input: true }, { parent: this.cluster });
                if (work.mayConnect && !(await work.mayFollow([record]))) {
                    refuseTarget("The state cannot record that the cluster becomes managed");
                }
            } else if (plan.adopted && !previous.isInitialized && work.mayConnect) {
                await this.checkBeforeAdoption(previous);
            }
        });
    }

    /**
     * For the `dependsOn` of steps that upgrade or add masters. By then, new hosts answer, and interrupted changes are repaired.
     * @param adopted the step that adopts the cluster
     */
    beforeChanges(adopted: pulumi.Resource): Promise<pulumi.Resource>[] {
        const { plan, recovery, previous } = this.inputs;
        if (!plan.adopted) {
            return [];
        }
        const compared = this.run.afterChecks(async () => {
            const isDue =
                recovery?.isPending ||
                plan.masters.some(({ name }) => !previous.joined.has(name)) ||
                this.due(previous).upgraded.length > 0;
            if (isDue && (await this.run.work.mayFollow([adopted]))) {
                await this.checkStored(previous).catch(failUnread);
            }
            return adopted;
        });
        return [compared];
    }

    private async checkManaged(): Promise<void> {
        const { plan, applied } = this.inputs;
        const all = await this.read(plan.masters);
        // A recovered state does not know that the cluster is managed.
        const masters = all.flatMap((master) => (master?.isManaged === false ? master : []));
        if (masters.length > 0) {
            const namesPodSubnet = applied.config.network?.podSubnet !== undefined;
            const differences = await checkManagedSettings(plan, this.reader, masters, namesPodSubnet);
            refuseLosses(differences, "No host was changed, because 'adoption: managed'");
            this.warn(differencesInWords(differences));
        }
    }

    /** If the cluster cannot be read, the inspection says why, or the adoption repairs it. The comparison is repeated after these. */
    private async checkBeforeAdoption(previous: PreviousCluster): Promise<void> {
        const { plan } = this.inputs;
        const due = { ...this.due(previous), upgraded: [] };
        const compare = async (): Promise<Difference[]> => {
            const masters = (await this.read(plan.masters.filter(({ adopt }) => adopt))).flatMap((one) => one ?? []);
            return masters.length > 0 ? (await checkStoredSettings(plan, this.reader, masters, due)).differences : [];
        };
        if (due.joining.length > 0) {
            refuseLosses(await compare().catch(() => []), "No host was changed, because the new masters");
        }
    }

    private async checkStored(previous: PreviousCluster): Promise<void> {
        const { plan } = this.inputs;
        const running = plan.masters.filter(({ name, adopt }) => adopt || previous.joined.has(name));
        const masters = (await this.read(running)).flatMap((one) => one ?? []);
        const due = this.due(previous, masters);
        if (masters.length === 0) {
            return;
        }
        const { differences, hostFiles, clusterConfiguration } = await checkStoredSettings(
            plan,
            this.reader,
            masters,
            due,
        );
        for (const { name } of due.joining) {
            differences.push(...(await checkNewMaster(name, this.reader, hostFiles)));
        }
        if (due.upgraded.length > 0) {
            refuseLosses(differences, "The upgrade does not go on, because it");
        } else if (due.joining.length > 0) {
            refuseLosses(differences, "No master has joined, because the new ones");
        }
        this.warn([
            ...lossesInWords(differences, "Upgrades and new masters will be refused, because they"),
            ...differencesInWords(differences.filter(({ isLoss }) => !isLoss)),
            ...availabilityWarnings(plan, masters[0].endpointAddresses),
        ]);
        if (clusterConfiguration) {
            await this.store(clusterConfiguration, masters);
        }
    }

    private async store(configuration: Tree, masters: RunningMaster[]): Promise<void> {
        const paths = [...filesOfStack(this.inputs.plan).keys()];
        for (const { name } of masters) {
            if ((await this.reader.files(name, paths)).size < paths.length) {
                refuseTarget(`${name} has not got kubeadm.files yet, so kubeadm-config cannot name them`);
            }
        }
        const patch = {
            data: { ClusterConfiguration: writeYaml(configuration, { lineWidth: 0, aliasDuplicateObjects: false }) },
        };
        await new AnyMaster(
            masters.map(({ name }) => name),
            this.inputs.access,
        ).shell(
            // The login's stdin may be a socket, which cannot be opened.
            "cat | kubectl --request-timeout=30s --namespace kube-system patch configmap kubeadm-config --type merge --patch-file /dev/stdin",
            JSON.stringify(patch),
        );
        pulumi.log.info(
            "The ConfigMap kubeadm-config now has the stack's settings that the masters run with.",
            this.cluster,
        );
    }

    /** @param running the hosts know more than the state: a recovery may have reset an adopted master, or lost the versions */
    private due(previous: PreviousCluster, running?: RunningMaster[]): DueChanges {
        const { plan, recovery } = this.inputs;
        const runs = ({ name, adopt }: NodeConfig): boolean => running?.some((one) => one.name === name) ?? adopt;
        const isOutdated =
            recovery?.isPending && running?.some(({ version }) => version !== `v${plan.kubernetesVersion}`);
        return {
            joining: plan.masters.filter((master) => !previous.joined.has(master.name) && !runs(master)),
            upgraded: isOutdated
                ? [...plan.masters, ...activeWorkers(plan)].filter(({ name }) => previous.joined.has(name))
                : outdatedNodes(plan, previous),
        };
    }

    private read(masters: { name: string }[]): Promise<(RunningMaster | undefined)[]> {
        showStatus("Comparing the settings that the nodes run with", this.cluster);
        return Promise.all(masters.map(({ name }) => this.reader.master(name, this.inputs.plan.endpoint)));
    }

    private warn(warnings: string[]): void {
        for (const warning of warnings) {
            pulumi.log.warn(masked(warning), this.cluster);
        }
    }
}

function lossesInWords(differences: Difference[], subject: string): string[] {
    const lines = differencesInWords(differences.filter(({ isLoss }) => isLoss)).map((line) => `- ${line}`);
    return lines.length > 0 ? [[`${subject} would lose these settings:`, ...lines, remedy].join("\n")] : [];
}

function refuseLosses(differences: Difference[], subject: string): void {
    for (const message of lossesInWords(differences, subject)) {
        throw new pulumi.RunError(masked(message));
    }
}

function refuseTarget(words: string): never {
    throw new pulumi.RunError(`${words}. Run 'pulumi up' without --target.`);
}

function failUnread(error: Error): never {
    if (pulumi.RunError.isInstance(error)) {
        throw error;
    }
    const words = `The settings of the adopted cluster cannot be compared, so this run might lose one (${(error as Error).message.trim()}). Repair that, or set 'lost: true' on a host that will not come back. Then run 'pulumi up' again.`;
    throw new pulumi.RunError(masked(words));
}
