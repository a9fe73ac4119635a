import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { DeliveredFile } from "../hostFiles/delivery";
import { type BroughtKeys, encryptionConfiguration, keyOrder } from "../hostFiles/encryptionConfiguration";
import { irreplaceable } from "../pulumi/irreplaceable";

/** Makes the keys that encrypt data in etcd. Returns the API servers' file with them, a secret; undefined without encryption. */
export function encryptionKeys(
    cluster: string,
    { encryption }: ClusterPlan,
    opts: pulumi.CustomResourceOptions,
    recovered?: (generation: number) => string | undefined,
    brought?: BroughtKeys,
): pulumi.Output<string> | undefined {
    if (!encryption) {
        return undefined;
    }
    const generations = keyOrder(encryption).filter((generation) => generation > 0);
    const made = generations.map((generation) => {
        const name = `${cluster}-encryption-key${generation > 1 ? `-${generation}` : ""}`;
        return (
            recovered?.(generation) ??
            irreplaceable("base64", new random.RandomBytes(name, { length: 32 }, opts)).base64
        );
    });
    return pulumi.secret(
        pulumi
            .all(made)
            .apply((keys) =>
                encryptionConfiguration(
                    encryption,
                    new Map(keys.map((key, index) => [generations[index], key])),
                    brought,
                ),
            ),
    );
}

/** The file for a host; none without encryption. */
export function encryptionFiles(
    content: pulumi.Output<string> | undefined,
    path: string,
): pulumi.Output<DeliveredFile[]> {
    return content ? content.apply((text) => [{ path, mode: "0600", content: text }]) : pulumi.output([]);
}
