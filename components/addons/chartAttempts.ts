import { revealed } from "../pulumi/markedSecrets";
import { attemptSuffix } from "../pulumi/resourceNames";
import type { AddonResource } from "./ownership";

/** Is saved before Helm begins. If the engine is killed, the state still has the release's former inputs. */
export interface ChartAttempt {
    /** NAMESPACE/NAME */
    release: string;
    /** Of the release's inputs. */
    digest: string;
    /** Number of times that the user has taken an unfinished upgrade back. Each makes Helm upgrade again. */
    reversals: number;
}

/** @param chart the name of its resources, without that of the component */
export const attemptOf = (chart: string): string => `helm-${chart}${attemptSuffix}`;

/** What the state has under the release's name, after Helm has succeeded. */
export const successOf = ({ digest, reversals }: Omit<ChartAttempt, "release">): string =>
    reversals > 0 ? `${digest}-${reversals}` : digest;

export function hasSucceeded(
    previous: AddonResource[],
    chart: string,
    attempt: Omit<ChartAttempt, "release">,
): boolean {
    return previous.some(({ name, outputs }) => name === chart && outputs.input === successOf(attempt));
}

/** @param digest undefined if a preview does not know it */
export function reversalsOf(previous: AddonResource[], chart: string, digest: string | undefined): number {
    const last = inputOf(previous.find(({ name }) => name === attemptOf(chart)));
    const reversals = last?.reversals ?? 0;
    const isTakenBack =
        last && digest && last.digest !== digest && hasSucceeded(previous, chart, { digest, reversals });
    return isTakenBack ? reversals + 1 : reversals;
}

/** Pulumi cannot uninstall a release that it has never saved. @param charts the configured ones */
export function abandonedInstalls(previous: AddonResource[], charts: string[]): string[] {
    const known = new Set([...charts, ...previous.map(({ name }) => name)].map(attemptOf));
    const attempts = previous.filter(({ name }) => name.startsWith("helm-") && !known.has(name));
    return attempts.flatMap((attempt) => {
        const [namespace, name] = inputOf(attempt)?.release.split("/") ?? [];
        return `The installation of the chart ${name} has not finished, and its entry is gone. To remove what it may have created, run 'helm uninstall ${name} --namespace ${namespace}'`;
    });
}

function inputOf(stash: AddonResource | undefined): ChartAttempt | undefined {
    return revealed(stash?.outputs.input) as ChartAttempt | undefined;
}
