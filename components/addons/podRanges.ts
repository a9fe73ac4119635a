import { isIP } from "node:net";
import ipaddr from "ipaddr.js";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { KubernetesObject } from "../../config/files/readManifest";
import { familyOf } from "../../config/schema/families";
import { splitHostAndPort } from "../../config/schema/formats";
import { ConfigError } from "../../config/validation/configError";
import { valueAt } from "../../config/validation/settingPath";
import { containersOf } from "./calico";
import { cilium } from "./cilium";

/**
 * Returns warnings about ranges for pods that the network add-on has instead of `podSubnet`.
 * @param objects of its manifest
 * @throws ConfigError if such a range contains a host of a new cluster
 */
export function checkPodRanges(plan: ClusterPlan, objects: KubernetesObject[], isNew: boolean): string[] {
    const { cni, podSubnet } = plan.network;
    const own = podSubnet.split(",");
    // An add-on's range of a family that the cluster does not have is not used.
    const isOther = (range: string) =>
        own.some((subnet) => familyOf(subnet) === familyOf(range) && canonical(subnet) !== canonical(range));
    const ranges = (cni === "cilium" ? rangesOfChart(cilium(plan).values) : objects.flatMap(rangesOf))
        .filter((range) => typeof range === "string")
        .filter((range) => ipaddr.isValidCIDR(range) && isOther(range));
    return [...new Set(ranges)].map((range) => {
        const inside = addressesOf(plan).find(
            (address) => familyOf(address) === familyOf(range) && ipaddr.parse(address).match(ipaddr.parseCIDR(range)),
        );
        const words = inside
            ? `gives pods addresses from ${range}, which contains the host ${inside}; pods may not reach that host, or may get its address`
            : `gives pods addresses from ${range}, but cluster.network.podSubnet is ${podSubnet}; Kubernetes gives nodes their parts of podSubnet, and kube-proxy takes other addresses for external ones`;
        if (inside && isNew) {
            throw new ConfigError([
                { path: "cluster.network.cni", words: `${words}; set the add-on's range to podSubnet, ${podSubnet}` },
            ]);
        }
        return `cluster.network.cni ${words}. ${isNew ? "Set both to the same range" : "To change the range, follow the add-on's documentation"}`;
    });
}

/**
 * Sources: flannel's Documentation/kube-flannel.yml; Calico's manifests/calico.yaml, custom-resources.yaml and the CRD
 * IPPool; Cilium's templates/cilium-configmap.yaml
 */
function rangesOf(object: KubernetesObject): unknown[] {
    const at = (...path: string[]) => valueAt(object, path);
    switch (object.kind) {
        case "ConfigMap":
            return [
                ...[...String(at("data", "net-conf.json")).matchAll(/"(?:IPv6)?Network"\s*:\s*"([^"]*)"/g)].map(
                    ([, range]) => range,
                ),
                ...(at("data", "ipam") === "cluster-pool"
                    ? ["ipv4", "ipv6"].flatMap((family) => String(at("data", `cluster-pool-${family}-cidr`)).split(" "))
                    : []),
            ];
        case "Installation":
            return listOf(at("spec", "calicoNetwork", "ipPools")).map((pool) => valueAt(pool, ["cidr"]));
        case "IPPool":
            // Calico also has pools for the addresses of Services, and for networks that need no NAT.
            return at("spec", "disabled") || at("spec", "allowedUses") ? [] : [at("spec", "cidr")];
        default:
            return containersOf(object)
                .flatMap(({ env }) => listOf(env))
                .filter((variable) => /^CALICO_IPV[46]POOL_CIDR$/.test(String(valueAt(variable, ["name"]))))
                .map((variable) => valueAt(variable, ["value"]));
    }
}

function rangesOfChart(values: object): unknown[] {
    const pools = ["IPv4", "IPv6"].map((family) =>
        valueAt(values, ["ipam", "operator", `clusterPool${family}PodCIDRList`]),
    );
    return valueAt(values, ["ipam", "mode"]) === "cluster-pool" ? pools.flatMap(listOf) : [];
}

const canonical = (range: string): string => ipaddr.parseCIDR(range).join("/");

function listOf(value: unknown): unknown[] {
    return Array.isArray(value) ? value : [];
}

function addressesOf({ masters, workers, etcdHosts, loadBalancers, virtualIp, endpoint }: ClusterPlan): string[] {
    const ofHosts = [...masters, ...workers, ...etcdHosts, ...loadBalancers].flatMap(({ host, nodeIp }) => [
        host,
        ...(nodeIp?.split(",") ?? []),
    ]);
    return [...ofHosts, virtualIp?.address, splitHostAndPort(endpoint).host].filter(
        (one): one is string => isIP(one ?? "") !== 0,
    );
}
