import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { masked } from "../../../config/validation/secrets";
import { ClusterWatch } from "../../hostReport/clusterWatch";
import { isTransient } from "../../hostReport/finding";
import { isMocked } from "../../pulumi/mocks";
import type { Run } from "../run";

/** Number of claims in the message. */
const shown = 10;

/** Lets an add-on that the run has waited for in vain name the claims that cannot be used. The plugin names only the pods. */
export function nameUnusableClaims(run: Run): pulumi.ResourceTransformation {
    let told: Promise<void> | undefined;
    // A process may run several programs, and the engine's call belongs to none.
    const onError = AsyncLocalStorage.bind(async (): Promise<boolean> => {
        told ??= tell(run).catch(() => {}); // the add-on's own error is the one that counts
        await told;
        return false; // no retry
    });
    const isAwaited = run.plan.addons.some(({ waitSeconds }) => waitSeconds) && !isMocked();
    const hook = isAwaited && new pulumi.ErrorHook(`${run.inputs.name}-unusable-claims`, onError);
    return ({ props, opts }) =>
        hook && (props.timeout ?? props.metadata?.annotations?.["pulumi.com/timeoutSeconds"])
            ? { props, opts: { ...opts, hooks: { ...opts.hooks, onError: [hook] } } }
            : undefined;
}

async function tell({ plan, inputs, cluster }: Run): Promise<void> {
    const watch = new ClusterWatch(pulumi.getStack(), plan, (name) => inputs.access.login(name), new Set());
    const { claims = [] } = await watch.status();
    for (const one of claims.slice(0, shown)) {
        const advice = isTransient(one) ? "" : `\n  what to do: ${one.advice}`;
        await pulumi.log.warn(masked(`${one.words}${advice}`), cluster);
    }
}
