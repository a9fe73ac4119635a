import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { masked } from "../../../config/validation/secrets";
import { isRelease } from "../../addons/helmRelease";
import { Manifest } from "../../addons/manifest";
import {
    type NetworkRecord,
    nextNetworkRecord,
    restoredKinds,
    restoredObjects,
    retriesAfter,
} from "../../addons/networkRecord";
import { listFile } from "../../hostFiles/delivery";
import { shortDigest } from "../../hostFiles/shortDigest";
import { Bookkeeping } from "../../pulumi/bookkeeping";
import { revealed } from "../../pulumi/markedSecrets";
import { resolved } from "../../pulumi/resolved";
import { showStatus } from "../../pulumi/status";
import { leavingNodes, type PreviousCluster } from "../previousCluster";
import type { Run } from "../run";

/**
 * Surrounds a change of a running network add-on with hosts/steps/guard-network.sh, which takes it back if the pods do not survive it.
 * A run that creates the add-on, or leaves it as it is, waits for nothing.
 */
export class NetworkGuard {
    private readonly inputs: unknown[] = [];
    private readonly retries: number;
    /** Resolves to further dependencies of the add-on's objects, when they may change. */
    private readonly mayChange: Promise<pulumi.Resource[]>;
    private readonly allowed = Promise.withResolvers<pulumi.Resource[]>();

    constructor(private readonly run: Run) {
        this.retries = retriesAfter(...recordsIn(run.previous));
        this.mayChange = run.work.start(this.allowed.promise);
    }

    /** For the component `Addons`. */
    readonly transformation: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
        const isChart = isRelease({ type });
        const isOfNetwork = `${name}-`.startsWith(`${this.run.inputs.name}-addons-network-`);
        if (!isOfNetwork || !(isChart || restoredKinds.includes(props.kind))) {
            return undefined;
        }
        // Annotations reach no pod, and a preview does not know all of them.
        this.inputs.push([name, { ...props, metadata: undefined }]);
        const dependsOn = this.mayChange.then(
            (more) => pulumi.mergeOptions(opts, { dependsOn: more }).dependsOn as pulumi.Resource[],
        );
        const retry = this.retries > 0 ? `${this.retries}` : undefined;
        const marked = isChart
            ? {
                  description: Promise.resolve(props.description).then((own) =>
                      retry ? `${own ?? "chart"}, retry ${retry}` : own,
                  ),
              }
            : {
                  metadata: {
                      ...props.metadata,
                      annotations: { ...props.metadata.annotations, "kubeadm-ha/retry": retry },
                  },
              };
        return { props: { ...props, ...marked }, opts: { ...opts, dependsOn } };
    };

    /**
     * Ends when the add-on has survived its change, if there is one.
     * @param addon without anything that waits for its objects: those wait for this guard
     * @param steps a change waits for them: they bring its images, and restart the API servers
     * @throws RunError if it was taken back
     */
    watch(addon: pulumi.Output<pulumi.Resource>[], steps: pulumi.Resource[]): Promise<void> {
        const { run } = this;
        const { previous } = run;
        const objects = run.work.start(resourcesOf(addon));
        const planned = run.afterChecks(async () => ((await objects).length > 0 ? this.record(previous) : undefined));
        const isDue = run.afterChecks(
            async () => run.work.mayConnect && previous.network.length > 0 && Boolean((await planned)?.isDue),
        );
        const hasBegun = run.work.start(
            isDue.then(async (isSo) => isSo && (await run.work.mayFollow(steps)) && this.runScript("begin")),
        );
        // After a failed step, the engine leaves out what depends on it.
        this.allowed.resolve(Promise.all([isDue, hasBegun]).then(([isSo, has]) => (isSo && !has ? steps : [])));
        return run.afterChecks(async () => {
            const [change, isGuarded] = await Promise.all([planned, hasBegun]);
            const isApplied = isGuarded && (await run.work.mayFollow(await objects).catch(() => false));
            if (isGuarded) {
                await this.runScript("end");
            }
            const [, former] = recordsIn(previous);
            if (change && (former > 0 || change.isDue)) {
                const input = isApplied || !run.work.mayConnect ? change.number : former;
                await run.work.saved(this.register("-ended", input));
            }
        });
    }

    /** With `--target`, the engine does not save the record. Then a change could not be repeated, and is not guarded. */
    private async record(previous: PreviousCluster): Promise<{ number: pulumi.Output<number>; isDue: boolean }> {
        const [last, ended] = recordsIn(previous);
        const next = (digest?: string): NetworkRecord =>
            nextNetworkRecord(last, ended, digest, previous.network.length > 0);
        const digest = pulumi.jsonStringify(this.inputs).apply(shortDigest);
        const input = digest.apply(next);
        const { change } = next(await resolved(digest));
        const saved = await this.run.work.saved<NetworkRecord>(this.register("", input));
        const isDue = change !== ended && (saved?.change === change || !this.run.work.mayConnect);
        return { number: pulumi.unsecret(input.change), isDue };
    }

    private register(suffix: string, input: unknown): pulumi.Stash {
        const { inputs, cluster } = this.run;
        return new Bookkeeping(`${inputs.name}-network-change${suffix}`, { input }, { parent: cluster });
    }

    private async runScript(part: "begin" | "end"): Promise<true> {
        const { plan, previous, anyMaster, cluster } = this.run;
        // The script leaves these alone. A node that leaves has not got new images either.
        const leftOut = [...pausedWorkers(plan), ...leavingNodes(plan, previous)].map(({ name }) => name);
        const files = [
            listFile("network-objects", restoredObjects(previous.network)),
            listFile("paused-nodes", leftOut),
        ];
        const command = await this.run.scriptCommand(`guard-network ${part}`, files);
        try {
            await anyMaster.kubectl("get --raw /readyz"); // finds a master that works
            await anyMaster.runOnce(command, (words) => showStatus(words, cluster));
        } catch (error) {
            throw new pulumi.RunError(
                masked(`The change of the network add-on has failed: ${(error as Error).message}`),
            );
        }
        return true;
    }
}

function recordsIn({ outputs }: PreviousCluster): [last: NetworkRecord | undefined, ended: number] {
    const inputOf = (name: string): unknown => revealed(outputs.get(name)?.input);
    return [inputOf("network-change") as NetworkRecord | undefined, Number(inputOf("network-change-ended") ?? 0)];
}

async function resourcesOf(addon: pulumi.Output<pulumi.Resource>[]): Promise<pulumi.Resource[]> {
    const parts = (await resolved(addon)).map((one) => (one instanceof Manifest ? one.resources : [one]));
    return (await Promise.all(parts)).flat();
}
