import { type Role, shellSettings } from "../../components/hostFiles/hostSettings";
import { type Place, placesOf } from "../../components/hostFiles/places";
import type { ClusterPlan } from "../../config/clusterPlan";
import { hasPolicyAgent, namedAddon, networkAddons, policyAgent } from "../../config/networkAddons";
import { planOfNode } from "../../config/planOfNode";
import { bindPortOf, splitHostAndPort } from "../../config/schema/formats";
import { valueAt } from "../../config/validation/settingPath";

/** The input of the check on one host (hosts/check/check.sh). */
export interface Look {
    name: string;
    role: Role;
    /** Shell variables. */
    settings: string;
}

/** A connection that the cluster needs. @param port "6443/tcp" */
interface Visit {
    from: string;
    to: Place;
    port: string;
}

/** Number of other nodes that each node tries to reach on the add-on's ports: all would be too many in a large cluster. */
const neighbours = 8;

/**
 * Returns the input of the check on each host, with the ports of other hosts that it connects to.
 * @param names only these hosts; empty: all
 * @throws Error if a name is not a host of the configuration
 */
export function looksOf(plan: ClusterPlan, names: string[] = []): Look[] {
    const places = chosenPlaces(plan, names);
    const policies = policySettings(plan);
    const visits = visitsOf(places, plan);
    return places.map(({ name, role, settings }) => {
        const own = visits.filter((visit) => visit.from === name);
        const visitors = visits.filter((visit) => visit.to.name === name);
        const network = shellSettings({
            PLACES: [...new Set(visitors.map(({ port }) => port))].join(" "),
            VISITS: own.map(({ port, to }) => `${port} ${to.address} ${to.name}`).join("\n"),
            VISITORS: visitors.map(({ port, from }) => `${port} ${from}`).join("\n"),
        });
        const ofNode = role === "load-balancer" ? "" : policies + registrySettings(plan, name);
        return { name, role, settings: settings + network + ofNode };
    });
}

/**
 * @param names empty: all hosts
 * @throws Error if a name is not a host of the configuration
 */
export function chosenPlaces(plan: ClusterPlan, names: string[]): Place[] {
    const all = placesOf(plan);
    const known = all.map(({ name }) => name);
    const unknown = names.filter((name) => !known.includes(name));
    if (unknown.length > 0) {
        throw new Error(`The configuration has no host named ${unknown.join(" or ")}. Its hosts: ${known.join(", ")}`);
    }
    return all.filter(({ name, paused }) => (names.length === 0 ? !paused : names.includes(name)));
}

function policySettings({ network }: ClusterPlan): string {
    return hasPolicyAgent(network)
        ? shellSettings({ POLICY_IMAGE: policyAgent.image, POLICY_ARCHIVE: policyAgent.archive })
        : "";
}

/** For hosts/check/registries.sh. */
function registrySettings(plan: ClusterPlan, name: string): string {
    const node = [...plan.masters, ...plan.workers].find((host) => host.name === name);
    const path = ["plugins", "io.containerd.cri.v1.images", "registry"];
    const { mirrors = {}, config_path } = (valueAt(planOfNode(plan, node).containerd, path) ?? {}) as {
        mirrors?: Record<string, { endpoint?: string[] }>;
        config_path?: string;
    };
    const urls = Object.entries(mirrors).flatMap(([registry, { endpoint = [] }]) =>
        [endpoint].flat().map((url) => `${registry}=${url}`),
    );
    return shellSettings({
        ...(urls.length > 0 && { REGISTRY_MIRRORS: urls.join(" ") }),
        ...(config_path && { REGISTRY_FOLDERS: String(config_path) }),
    });
}

/** Source: https://kubernetes.io/docs/reference/networking/ports-and-protocols/ */
function visitsOf(places: Place[], { network, endpoint, etcd, kubeadm }: ClusterPlan): Visit[] {
    const of = (...roles: Role[]) => places.filter(({ role }) => roles.includes(role));
    const nodes = of("master", "worker");
    const addon = namedAddon(network.cni);
    const members = etcd.topology === "stacked" ? of("master") : of("etcd");
    const among = (from: Place[], to: Place[], port: string) =>
        from.flatMap((one) =>
            to.filter((other) => other !== one).map((other) => ({ from: one.name, to: other, port })),
        );
    return [
        ...among(places, of("master"), `${bindPortOf({ kubeadm })}/tcp`),
        ...among([...nodes, ...of("load-balancer")], of("load-balancer"), `${splitHostAndPort(endpoint).port}/tcp`),
        ...among(of("master"), nodes, "10250/tcp"),
        ...among(of("master"), members, "2379/tcp"),
        ...among(members, members, "2380/tcp"),
        ...(addon ? networkAddons[addon].ports : []).flatMap((port) =>
            nodes.flatMap((node, index) =>
                among(
                    [node],
                    [...nodes, ...nodes].slice(index + 1, index + 1 + Math.min(neighbours, nodes.length - 1)),
                    port,
                ),
            ),
        ),
    ];
}
