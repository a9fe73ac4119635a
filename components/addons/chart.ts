import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Release } from "@pulumi/kubernetes/helm/v3/release";
import * as pulumi from "@pulumi/pulumi";
import { fullPath } from "../../config/files/readText";
import { type AddonConfig, isLocalChart } from "../../config/schema/addons";
import { hasSecretAt } from "../../config/validation/secrets";
import { shortDigest } from "../hostFiles/shortDigest";
import { Bookkeeping } from "../pulumi/bookkeeping";
import { withSecretsMarked } from "../pulumi/keepSecret";
import { resolved } from "../pulumi/resolved";
import { afterWork } from "../pulumi/waiting";
import { type ChartAttempt, successOf } from "./chartAttempts";
import { removesDefaults } from "./chartValues";
import type { ManifestOptions } from "./manifest";

export const defaultNamespace = "kube-system";

export interface Chart extends Omit<AddonConfig, "manifest"> {
    chart: string;
    /** Path of the setting with the user's values. If it has a secret, all values are one. */
    valuesFrom: string;
}

/** What the state tells about a release. */
export interface ChartHistory {
    /** Of the resource that records an attempt. */
    attemptName: string;
    /** Whether the state has the release, but no such resource. */
    lacksAttempt(): Promise<boolean>;
    reversals(digest: string): Promise<number>;
    beforeHelm(namespace: string, attempt: ChartAttempt): Promise<void>;
    /** Whether the last success was this attempt, with `allowNullValues`. */
    hadNullsAllowed(attempt: ChartAttempt): Promise<boolean>;
}

/**
 * Installs a chart as a Helm release. Unlike the provider's `Chart`, that can be previewed while the API server is
 * unreachable, runs the chart's hooks, and keeps values that the chart generates.
 */
export function installChart(
    resourceName: string,
    { name, chart, repository, version, namespace = defaultNamespace, values = {}, valuesFrom, waitSeconds }: Chart,
    { after, deletedWith, ...options }: ManifestOptions,
    history: ChartHistory,
): Release {
    const source = isLocalChart(chart)
        ? // The provider does not see changes in a chart's files.
          { chart: fullPath(chart), description: `chart ${digestOf(fullPath(chart))}` }
        : withSecretsMarked({ chart, version, repositoryOpts: repository ? { repo: repository } : undefined });
    const args = {
        ...source,
        name,
        namespace,
        createNamespace: true,
        values: hasSecretAt(valuesFrom) ? pulumi.secret(values) : values,
        ...(removesDefaults(values) && { allowNullValues: true }),
        resetValues: true, // otherwise Helm keeps the previous values if the last one is removed
        maxHistory: 10,
        skipAwait: !waitSeconds,
        timeout: waitSeconds,
    };
    const attempt = resolved(pulumi.jsonStringify(args).apply(shortDigest)).then(async (digest) => ({
        release: `${namespace}/${name}`,
        digest,
        reversals: await history.reversals(digest),
    }));
    /** A password could be guessed with the digest. A preview may not know it. */
    const secretOf = (value: (known: ChartAttempt) => unknown): pulumi.Output<unknown> =>
        pulumi.secret(pulumi.all([attempt, pulumi.jsonStringify(args)]).apply(([known]) => value(known)));
    const earlier = afterWork(
        attempt.then((known) => history.beforeHelm(namespace, known)),
        [deletedWith, ...after],
    );
    const { parent } = options;
    const begun = new Bookkeeping(
        history.attemptName,
        { input: secretOf((known) => known) },
        { parent, dependsOn: earlier },
    );
    const dependsOn = Promise.resolve(earlier).then(async (resources) => {
        // The program waits for a record that `--target` may leave out.
        await resolved(begun.urn);
        return (await history.lacksAttempt()) ? resources : [...resources, begun];
    });
    // Since 4.30, the plugin keeps null anyway, and warns of this input. But removing only the input would upgrade the release.
    // The toolchain's build of the plugin is older, and sets the variable.
    const allowNullValues =
        args.allowNullValues &&
        attempt.then(async (known) =>
            process.env.KUBEADM_HA_ALLOW_NULL_VALUES || (await history.hadNullsAllowed(known)) ? true : undefined,
        );
    const own = "description" in source ? source.description : undefined;
    const description = attempt.then(({ reversals }) =>
        reversals > 0 ? `${own ?? "chart"}, restored ${reversals}` : own,
    );
    // In another namespace, the chart would still have the same cluster-wide objects.
    const release = new Release(
        resourceName,
        { ...args, allowNullValues, description },
        { ...options, deletedWith, dependsOn, deleteBeforeReplace: true },
    );
    new pulumi.Stash(resourceName, { input: secretOf(successOf) }, { parent, dependsOn: release });
    return release;
}

function digestOf(chart: string): string {
    const files = statSync(chart).isDirectory() ? readdirSync(chart, { recursive: true, encoding: "utf8" }) : [""];
    const hash = createHash("sha256");
    // Hidden files, such as those of Git, differ between machines.
    for (const file of files.filter((one) => !/(^|\/)\./.test(one)).sort()) {
        if (statSync(join(chart, file), { throwIfNoEntry: false })?.isFile()) {
            hash.update(`${file}\0`).update(readFileSync(join(chart, file)));
        }
    }
    return hash.digest("hex").slice(0, 16);
}
