import * as pulumi from "@pulumi/pulumi";
import type { ConstructResult } from "@pulumi/pulumi/provider";
import { KubeadmCluster, type LateClusterArgs } from "../components";
import { abridged, ConfigError } from "../config/validation/configError";

/** Creates a cluster for a program in another language. */
export async function constructCluster(
    name: string,
    type: string,
    inputs: pulumi.Inputs,
    options: pulumi.ComponentResourceOptions,
): Promise<ConstructResult> {
    try {
        // The engine applies options such as `transforms` only below a component of the requested type.
        const component = new pulumi.ComponentResource(type, name, {}, options);
        const cluster = await KubeadmCluster.create(name, inputs as LateClusterArgs, { parent: component });
        const { endpoint, kubeconfig, oidcKubeconfig, backends, kubernetesVersion } = cluster;
        return {
            urn: component.urn,
            state: { endpoint, kubeconfig, backends, kubernetesVersion, ...(oidcKubeconfig && { oidcKubeconfig }) },
        };
    } catch (error) {
        throw error instanceof ConfigError ? inProperties(error) : error;
    }
}

/** The engine prints each mistake with the path of its property. */
function inProperties({ mistakes }: ConfigError): Error {
    return new pulumi.InputPropertiesError({
        message: "the configuration is invalid",
        errors: abridged(mistakes).map(({ path, words }) => ({
            propertyPath: path.replace(/^cluster\./, ""),
            reason: words,
        })),
    });
}
