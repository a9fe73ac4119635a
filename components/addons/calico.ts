import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { FileError } from "../../config/files/fileError";
import type { KubernetesObject } from "../../config/files/readManifest";
import { networkAddons } from "../../config/networkAddons";
import { byFamily } from "../../config/schema/families";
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
    const { ipv4, ipv6 } = byFamily(podSubnet);
    const objects = (ipv6 ? manifest.map(assigningIpv6) : manifest).map((object) =>
        object.kind === agent.kind ? structuredClone(object) : object,
    );
    const node = objects.flatMap(containersOf).find(({ name }) => name === agent.name);
    if (!node) {
        throw new FileError(`has no DaemonSet with a container ${agent.name}; for another manifest, set cni.manifest`);
    }
    const present = Object.fromEntries((node.env ?? []).map(({ name, value }) => [name, value]));
    const variables = {
        CALICO_IPV4POOL_CIDR: present.CALICO_IPV4POOL_CIDR ?? ipv4,
        // Calico's default is the first interface that it finds.
        IP_AUTODETECTION_METHOD: present.IP_AUTODETECTION_METHOD ?? "kubernetes-internal-ip",
        // Within a subnet, pods' packets would have no tunnel. Most clouds drop those.
        ...(present.CALICO_IPV4POOL_VXLAN === "CrossSubnet" && { CALICO_IPV4POOL_VXLAN: "Always" }),
        ...(ipv6 && ipv6Variables(ipv6, present)),
        ...cniEnv,
    };
    node.env = [
        ...(node.env ?? []).filter(({ name }) => !(name in variables)),
        ...Object.entries(variables).map(([name, value]) => ({ name, value: asText(value) })),
    ];
    return objects;
}

function ipv6Variables(subnet: string, present: Record<string, unknown>): Record<string, unknown> {
    return {
        CALICO_IPV6POOL_CIDR: present.CALICO_IPV6POOL_CIDR ?? subnet,
        // Unlike in IPv4, the default is no NAT.
        CALICO_IPV6POOL_NAT_OUTGOING: present.CALICO_IPV6POOL_NAT_OUTGOING ?? "true",
        ...(present.CALICO_IPV6POOL_VXLAN === "CrossSubnet" && { CALICO_IPV6POOL_VXLAN: "Always" }),
        IP6: present.IP6 ?? "autodetect",
        IP6_AUTODETECTION_METHOD: present.IP6_AUTODETECTION_METHOD ?? "kubernetes-internal-ip",
        FELIX_IPV6SUPPORT: "true",
    };
}

/** The CNI plugin's settings have placeholders, so they are not JSON. Source: cni-plugin/pkg/ipamplugin/ipam_plugin.go */
function assigningIpv6(object: KubernetesObject): KubernetesObject {
    const data = object.data as Record<string, unknown> | undefined;
    const text = data?.cni_network_config;
    if (typeof text !== "string" || text.includes("assign_ipv6")) {
        return object;
    }
    const cni_network_config = text.replace(/"type": *"calico-ipam"/, '$&, "assign_ipv6": "true"');
    return { ...object, data: { ...data, cni_network_config } };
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
