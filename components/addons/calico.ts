import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { FileError } from "../../config/files/fileError";
import type { KubernetesObject } from "../../config/files/readManifest";
import { networkAddons } from "../../config/networkAddons";
import { isSecretValue } from "../../config/validation/secrets";

/**
 * Calico with VXLAN, which needs neither BGP nor IP-in-IP between the hosts. The digest is that of the file in the tag of
 * projectcalico/calico. Source of the URL's form: process/testing/aso/install-calico.sh there
 */
export const calicoManifest = {
    url: "https://raw.githubusercontent.com/projectcalico/calico/v3.32.1/manifests/calico-vxlan.yaml",
    sha256: "c2ab4f9a4ecde01d66e6f040d6745cd7f174d5ded573164c809ffb9f40a9d566",
};

export interface Container {
    name: string;
    env?: { name: string; value?: unknown }[];
}

const { agent } = networkAddons.calico;

/**
 * Returns Calico's objects with the cluster's settings and the user's, as environment variables of calico-node.
 * Source of their names: projectcalico/calico, node/pkg/lifecycle/startup
 * @throws FileError if the manifest is not Calico's
 */
export function calico(manifest: KubernetesObject[], { podSubnet, cniEnv }: ClusterPlan["network"]) {
    const objects = manifest.map((object) => (object.kind === agent.kind ? structuredClone(object) : object));
    const node = objects.flatMap(containersOf).find(({ name }) => name === agent.name);
    if (!node) {
        throw new FileError(`has no DaemonSet with a container ${agent.name}; for another manifest, set cni.manifest`);
    }
    const present = Object.fromEntries((node.env ?? []).map(({ name, value }) => [name, value]));
    const variables = {
        CALICO_IPV4POOL_CIDR: present.CALICO_IPV4POOL_CIDR ?? podSubnet,
        // Calico's default is the first interface that it finds.
        IP_AUTODETECTION_METHOD: present.IP_AUTODETECTION_METHOD ?? "kubernetes-internal-ip",
        // Within a subnet, pods' packets would have no tunnel. Most clouds drop those.
        ...(present.CALICO_IPV4POOL_VXLAN === "CrossSubnet" && { CALICO_IPV4POOL_VXLAN: "Always" }),
        ...cniEnv,
    };
    node.env = [
        ...(node.env ?? []).filter(({ name }) => !(name in variables)),
        ...Object.entries(variables).map(([name, value]) => ({ name, value: asText(value) })),
    ];
    return objects;
}

/** The containers of a DaemonSet; none for other objects. */
export function containersOf({ kind, spec }: KubernetesObject): Container[] {
    const containers = (spec as { template?: { spec?: { containers?: unknown } } })?.template?.spec?.containers;
    return kind === "DaemonSet" && Array.isArray(containers) ? containers : [];
}

function asText(value: unknown): pulumi.Input<string> {
    if (pulumi.Output.isInstance(value)) {
        return value.apply(String);
    }
    return isSecretValue(value) ? pulumi.secret(String(value)) : String(value);
}
