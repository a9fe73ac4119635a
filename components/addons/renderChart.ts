import * as pulumi from "@pulumi/pulumi";
import type { KubernetesObject } from "../../config/files/readManifest";
import { isLocalChart } from "../../config/schema/addons";
import type { ReleaseName } from "./helmRelease";

/** The inputs of a release, after the program's transforms and the plugin's check. */
export interface ReleaseInputs extends ReleaseName {
    chart: string;
    version?: string;
    repositoryOpts?: { repo?: string; username?: string; password?: string };
    values?: object;
}

/**
 * Returns the objects of a revision, as `helm template` predicts them: for an installation, and with an empty `lookup`.
 * Source: pulumi/pulumi-kubernetes, provider/pkg/provider/invoke_helm_template.go
 * @throws Error also for a good chart whose name the plugin cannot tell from its URL
 */
export async function renderChart(
    { name, namespace, chart, version, repositoryOpts = {}, values }: ReleaseInputs,
    provider: pulumi.ProviderResource,
): Promise<KubernetesObject[]> {
    const { repo, username, password } = repositoryOpts;
    // The plugin would take a tag for a part of the chart's name.
    const [, untagged = chart, tag = version] = /^(oci:\/\/.*\/[^:@/]+):([^:@/]+)$/.exec(chart) ?? [];
    const source = isLocalChart(chart)
        ? { path: chart }
        : { chart: untagged, version: tag, fetch_opts: { repo, username, password } };
    // Neither the folder `crds` nor hooks belong to a revision's objects.
    const jsonOpts = JSON.stringify({ ...source, release_name: name, namespace, values, skip_crd_rendering: true });
    const { result } = await pulumi.runtime.invoke("kubernetes:helm:template", { jsonOpts }, { provider });
    return (result as KubernetesObject[]).filter(({ metadata }) => !metadata?.annotations?.["helm.sh/hook"]);
}
