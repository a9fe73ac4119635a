import { isIP } from "node:net";
import { Output } from "@pulumi/pulumi";
import ipaddr from "ipaddr.js";
import type { ClusterPlan } from "../../config/clusterPlan";
import { isTree, type Tree } from "../../config/files/tree";
import { byFamily } from "../../config/schema/families";
import { splitHostAndPort } from "../../config/schema/formats";
import { canonical, nodeAddress, nodeAddresses } from "../../config/schema/nodeAddress";
import type { Mistake } from "../../config/validation/configError";
import { sayPath, valueAt } from "../../config/validation/settingPath";

const root = "cluster.network.cniValues";

/** Finds values of Cilium's chart that fit another cluster, and with which a new one gets no pod network. */
export function foreignValues(plan: ClusterPlan): Mistake[] {
    const values = plan.network.cniValues ?? {};
    return [...otherApiServer(plan, values), ...serviceMonitors(values, []), ...otherNativeRanges(plan, values)];
}

/** Cilium verifies the API server's certificate. A DNS name could be in a wildcard, and is not judged. */
function otherApiServer({ endpoint, masters, kubeadm }: ClusterPlan, { k8sServiceHost: host }: Tree): Mistake[] {
    if (typeof host !== "string" || !(host === "localhost" || (isIP(host) && masters.every(nodeAddress)))) {
        return [];
    }
    const names = [
        splitHostAndPort(endpoint).host,
        ...masters.flatMap(nodeAddresses),
        ...(kubeadm.clusterConfiguration.apiServer?.certSANs ?? []),
    ];
    const words = `${host} is not an address of this cluster's API servers; remove it and k8sServicePort, or set them to the endpoint, ${endpoint}`;
    return names.map(canonical).includes(canonical(host)) ? [] : [{ path: `${root}.k8sServiceHost`, words }];
}

/** Source: cilium/cilium, install/kubernetes/cilium/templates/validate.yaml */
function serviceMonitors(values: Tree, path: string[]): Mistake[] {
    const words =
        "needs the CRD ServiceMonitor, but the network is installed before all add-ons; set it after the run that installs Prometheus' operator";
    if (values.enabled === false) {
        return [];
    }
    if (path.at(-1) === "serviceMonitor") {
        return values.enabled === true ? [{ path: sayPath(root, [...path, "enabled"]), words }] : [];
    }
    return Object.entries(values).flatMap(([key, below]) =>
        isTree(below) && !Output.isInstance(below) ? serviceMonitors(below, [...path, key]) : [],
    );
}

/** With another `ipam.mode`, the pods' addresses need not come from `podSubnet`. */
function otherNativeRanges({ network }: ClusterPlan, values: Tree): Mistake[] {
    if (values.routingMode !== "native" || (valueAt(values, ["ipam", "mode"]) ?? "kubernetes") !== "kubernetes") {
        return [];
    }
    return Object.entries(byFamily(network.podSubnet)).flatMap(([family, subnet]) => {
        const key = `${family}NativeRoutingCIDR`;
        const range = values[key];
        const words = `${String(range)} does not contain cluster.network.podSubnet ${subnet}; remove it, or set a range that does`;
        const isOther = subnet && typeof range === "string" && ipaddr.isValidCIDR(range) && !covers(range, subnet);
        return isOther ? [{ path: `${root}.${key}`, words }] : [];
    });
}

function covers(range: string, subnet: string): boolean {
    const [[outer, outerLength], [inner, innerLength]] = [range, subnet].map((one) => ipaddr.parseCIDR(one));
    return outer.kind() === inner.kind() && outerLength <= innerLength && inner.match([outer, outerLength]);
}
