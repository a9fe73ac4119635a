import type { CompleteClusterConfig } from "../schema/cluster";
import { kubeadmSections } from "./nodePaths";
import { sayPath, valueAt } from "./settingPath";

/** An argument or a feature gate in the configuration. */
export type NamedSetting = {
    path: string;
    name: string;
    /** The list of a release's facts that has such names. */
    topic: string;
} & ({ component: string } | { isOn: boolean });

/** Component, by the path of its arguments below `kubeadm`. */
const components = {
    "clusterConfiguration.apiServer.extraArgs": "kube-apiserver",
    "clusterConfiguration.controllerManager.extraArgs": "kube-controller-manager",
    "clusterConfiguration.scheduler.extraArgs": "kube-scheduler",
    "clusterConfiguration.etcd.local.extraArgs": "etcd",
    "nodeRegistration.kubeletExtraArgs": "kubelet",
    kubeletExtraArgs: "kubelet", // of a pool
};

/** Topic of the feature gates in a field, by its path below `kubeadm`. */
const gateFields = {
    "clusterConfiguration.featureGates": "feature gates of kubeadm",
    "kubeletConfiguration.featureGates": "feature gates",
    "kubeProxyConfiguration.featureGates": "feature gates",
};

/** The arguments and feature gates of all components whose version follows from that of Kubernetes. */
export function namedSettings(config: CompleteClusterConfig): NamedSetting[] {
    return kubeadmSections(config).flatMap(({ root, kubeadm }) => [
        ...Object.entries(components).flatMap(([path, component]) => {
            const given = (valueAt(kubeadm, path.split(".")) ?? []) as { name: string; value: string }[];
            const judged = component === "etcd" && choosesEtcd(config) ? [] : given;
            return judged.flatMap(({ name, value }, index): NamedSetting[] => {
                const place = sayPath(root, [...path.split("."), index]);
                return name === "feature-gates" && component !== "etcd"
                    ? gatesIn(value, `${place}.value`)
                    : [{ path: `${place}.name`, name, topic: `arguments of ${component}`, component }];
            });
        }),
        ...Object.entries(gateFields).flatMap(([path, topic]) =>
            Object.entries((valueAt(kubeadm, path.split(".")) ?? {}) as Record<string, boolean>).map(
                ([name, isOn]) => ({ path: sayPath(root, [...path.split("."), name]), name, topic, isOn }),
            ),
        ),
    ]);
}

/** Whether the version of etcd does not depend on that of Kubernetes. */
function choosesEtcd({ etcd, kubeadm }: CompleteClusterConfig): boolean {
    return (
        etcd.topology !== "stacked" ||
        valueAt(kubeadm, ["clusterConfiguration", "etcd", "local", "imageTag"]) !== undefined
    );
}

/** Splits the value of the argument feature-gates: "A=true,B=false". */
function gatesIn(value: string, path: string): NamedSetting[] {
    return value.split(",").map((gate) => {
        const [name, on] = gate.split("=");
        return { path, name: name.trim(), topic: "feature gates", isOn: on !== "false" };
    });
}
