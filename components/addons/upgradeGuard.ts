import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { resolved } from "../pulumi/resolved";
import type { AnyMaster } from "../ssh/anyMaster";
import { existingData, isAmong, keepPolicy, lossesOfUpgrade, policyOf, upgradeRefusal } from "./chartLosses";
import { dataAmong, type ReleaseName, recordedData } from "./helmRelease";
import { stayNotice } from "./holdsData";
import { identitiesOf, readObjects, titleOf } from "./liveObject";
import type { ReleaseInputs } from "./renderChart";
import { hasClaimsOfPods, scaleRefusal, unknownScaleRefusal } from "./scaleGuard";

/** Marks a keep policy that is only for one upgrade. It remains if the upgrade fails. */
const temporary = "kubeadm-ha/kept-for-upgrade";

/**
 * Keeps the upgrade of a release from deleting data. It is refused if the next revision lacks such an object. That is only a
 * prediction, so the objects also have Helm's keep policy during the upgrade.
 */
export class UpgradeGuard {
    /** What the release had before the upgrade. */
    private data: KubernetesObject[] = [];

    constructor(
        private readonly master: AnyMaster,
        private readonly render: (inputs: ReleaseInputs) => Promise<KubernetesObject[]>,
    ) {}

    /** Only the engine knows whether it upgrades a release, and with which inputs. A preview calls no hook. */
    hooks(addon?: pulumi.Resource): pulumi.ResourceHookBinding {
        const inputsOf = async ({ newInputs }: pulumi.ResourceHookArgs): Promise<ReleaseInputs> =>
            (await resolved(newInputs)) as ReleaseInputs;
        const after = async (args: pulumi.ResourceHookArgs): Promise<void> => {
            for (const warning of await this.after(await inputsOf(args))) {
                await pulumi.log.warn(warning, addon);
            }
        };
        const before = async (args: pulumi.ResourceHookArgs): Promise<void> => this.before(await inputsOf(args));
        // In a plugin or an inline program, the SDK finds its engine through the async context, which a hook does not inherit.
        return { beforeUpdate: [AsyncResource.bind(before)], afterUpdate: [AsyncResource.bind(after)] };
    }

    /** @throws RunError if the upgrade would delete data, or if no master answers */
    async before(inputs: ReleaseInputs): Promise<void> {
        const refuse = ({ message }: Error): never => {
            throw new pulumi.RunError(
                `Upgrading the chart ${inputs.name} in ${inputs.namespace} may delete data, and no master can prevent that (${message}). The release was not changed. Run 'pulumi up' again.`,
            );
        };
        this.data = await recordedData(inputs, "upgrade", this.master).catch(refuse);
        const live = await this.withoutTemporaryPolicy(this.data).catch(refuse);
        const unprotected = lossesOfUpgrade(live, []);
        if (unprotected.length === 0 && !live.some(hasClaimsOfPods)) {
            return;
        }
        const refusals = await this.render(inputs).then(
            (objects) => this.refusalsOf(inputs, live, dataAmong(objects, inputs.namespace)),
            // The policy protects the objects themselves, and Helm reports a broken chart.
            (error: Error) => live.flatMap((object) => unknownScaleRefusal(object, error) ?? []),
        );
        if (refusals.length > 0) {
            throw new pulumi.RunError(refusals.join("\n"));
        }
        await this.annotate(unprotected, `${keepPolicy}=keep ${temporary}=true`).catch(refuse);
    }

    /** Returns warnings. */
    async after(release: ReleaseName): Promise<string[]> {
        if (this.data.length === 0) {
            return [];
        }
        try {
            const recorded = await recordedData(release, "upgrade", this.master);
            const live = await this.withoutTemporaryPolicy(recorded);
            const staying = existingData(live).filter((object) => !isAmong(object, recorded));
            return staying.length > 0 ? [stayNotice(staying)] : [];
        } catch (error) {
            return [
                `The chart ${release.name} is upgraded, but its objects may keep the annotation ${keepPolicy} until its next upgrade (${(error as Error).message})`,
            ];
        }
    }

    private refusalsOf(release: ReleaseName, live: KubernetesObject[], next: KubernetesObject[]): string[] {
        const losses = lossesOfUpgrade(live, next);
        if (losses.length > 0) {
            return [upgradeRefusal(release, losses)];
        }
        return live.flatMap((object) => {
            const [former, wanted] = [this.data, next].map((all) =>
                all.find((one) => titleOf(one) === titleOf(object)),
            );
            return (former && wanted && scaleRefusal(former, object, wanted)) ?? [];
        });
    }

    /** Removes that policy, unless the recorded revision sets one itself, and returns the objects as they are then. */
    private async withoutTemporaryPolicy(recorded: KubernetesObject[]): Promise<KubernetesObject[]> {
        const live = await readObjects(this.data, this.master);
        const marked = live.filter(({ metadata }) => metadata.annotations?.[temporary]);
        const others = marked.filter((object) => !isAmong(object, recorded.filter(policyOf)));
        await this.annotate(others, `${keepPolicy}-`);
        await this.annotate(marked, `${temporary}-`);
        return live.map((one) =>
            others.includes(one) ? { ...one, metadata: { ...one.metadata, annotations: {} } } : one,
        );
    }

    private async annotate(objects: KubernetesObject[], changes: string): Promise<void> {
        if (objects.length > 0) {
            await this.master.kubectl(`annotate --overwrite --filename - ${changes}`, identitiesOf(objects));
        }
    }
}
