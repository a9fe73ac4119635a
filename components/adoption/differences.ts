import { isDeepStrictEqual } from "node:util";
import ipaddr from "ipaddr.js";
import { isTree, type Tree } from "../../config/files/tree";
import { valueAt } from "../../config/validation/settingPath";
import { apiServer } from "../hostFiles/kubeadmConfiguration";
import { type Files, hasOnlyNamedFiles, meaningOf, pathsOf } from "./namedFiles";
import type { RunningMaster } from "./nodeReader";
import { type Argument, addressOf, type Component, components, type Extras, type StaticPod } from "./staticPod";

/** Between what a node runs and what it would get. */
export interface Difference {
    node: string;
    words: string;
    /** Whether the node would lose a setting. */
    isLoss: boolean;
}

/** A static pod, and the files that it finds on its host. */
export interface PodWithFiles {
    pod: StaticPod;
    files: Files;
}

/** Returns the settings of a running pod that the wanted one lacks. */
export function lostExtras({ pod, files }: PodWithFiles, wanted: PodWithFiles): Extras {
    const valuesOf = (argument: Argument, of: PodWithFiles): string[] =>
        argument.name === "enable-admission-plugins"
            ? argument.value.split(",")
            : [meaningOf(argument, of.pod, of.files)];
    return {
        extraArgs: pod.extraArgs.filter((argument) => {
            const kept = wanted.pod.extraArgs.flatMap((one) =>
                one.name === argument.name ? valuesOf(one, wanted) : [],
            );
            // An adoption adds these to the manifest, and only later to kubeadm-config.
            const isOurs = kept.length === 0 && apiServer.extraArgs.some((one) => isDeepStrictEqual(one, argument));
            return !isOurs && valuesOf(argument, { pod, files }).some((value) => !kept.includes(value));
        }),
        extraEnvs: pod.extraEnvs.filter(
            (variable) =>
                !wanted.pod.extraEnvs.some((one) =>
                    isDeepStrictEqual({ value: "", ...one }, { value: "", ...variable }),
                ),
        ),
        extraVolumes: pod.extraVolumes.filter(
            (volume) =>
                !wanted.pod.extraVolumes.some(
                    (one) => one.hostPath === volume.hostPath && one.mountPath === volume.mountPath,
                ),
        ),
    };
}

/** Without these, a component may start and yet not work. */
const neededFields = ["containers", "initContainers", "volumes", "hostAliases", "dnsConfig", "dnsPolicy"];

/** Shows no values, because they may be secrets. */
export function podDifferences(
    node: string,
    component: Component,
    running: PodWithFiles,
    wanted: PodWithFiles,
    defaults: Extras,
): Difference[] {
    const { pod, files } = running;
    const { extraArgs, extraEnvs, extraVolumes } = lostExtras(running, wanted);
    const has = ({ extraArgs: all }: Extras, { name }: Argument): boolean => all.some((one) => one.name === name);
    const ofArgument = (argument: Argument): string => {
        const named = pathsOf({ ...pod, extraArgs: [argument] }, files).filter(({ text }) => text !== undefined);
        const paths = named.map(({ hostPath }) => hostPath).join(", ");
        return `the ${has(wanted.pod, argument) ? "value of" : "argument"} --${argument.name}${paths && `, with the text of ${paths}`}`;
    };
    // A master that has joined without another one's setting has kubeadm's default.
    const overridden = extraArgs.filter((one) => defaults.extraArgs.some((other) => isDeepStrictEqual(one, other)));
    const lost = Object.entries({
        extraArgs: extraArgs.filter((one) => !overridden.includes(one)).map(ofArgument),
        extraEnvs: extraEnvs.map(({ name }) => `the variable ${name}`),
        extraVolumes: extraVolumes
            .filter((one) => !hasOnlyNamedFiles(one, pod, files))
            .map(({ hostPath }) => `the volume ${hostPath}`),
    }).flatMap(([list, all]) => {
        const place =
            `${component} ${list}` === "etcd extraVolumes"
                ? "patches"
                : `clusterConfiguration.${components[component]}.${list}`;
        return all.map((words) => `${words} (kubeadm.${place})`);
    });
    const fields = Object.keys(pod.rest).filter((key) => !isDeepStrictEqual(pod.rest[key], wanted.pod.rest[key]));
    const added = wanted.pod.extraArgs.filter((one) => !has(pod, one) && !one.name.startsWith("shutdown-"));
    const needed = fields.filter(
        (field) => neededFields.includes(field) && Object.keys(pod.rest[field] ?? {}).length > 0,
    );
    lost.push(...needed.map((field) => `what was added to the field ${field} (kubeadm.patches)`));
    const others = [
        ...overridden.map(
            ({ name }) => `--${name} has kubeadm's default, and changes when kubeadm writes the manifest`,
        ),
        ...fields
            .filter((field) => !needed.includes(field))
            .map((field) => `the field ${field} is not as kubeadm writes it. To keep it, use kubeadm.patches`),
        ...added.map(({ name }) => `kubeadm adds --${name} when it writes the manifest`),
    ];
    return [...lost, ...others].map((words, index) => ({
        node,
        words: `${component}: ${words}`,
        isLoss: index < lost.length,
    }));
}

/** Fields that kubeadm takes from the host, or that another comparison or setting is about. */
const comparedElsewhere =
    /^(apiVersion|kind|containerRuntimeEndpoint|kubernetesVersion|controlPlaneEndpoint|caCertificateValidityPeriod|certSANs|extra(Args|Envs|Volumes))$/;

/** kubeadm writes these for some fields that are not set. For a field that it leaves out, they are values. */
const zeros: unknown[] = ["", "0", "0s"];
/** It writes the second on a host with systemd-resolved. */
const unset: unknown[] = [null, "/run/systemd/resolve/resolv.conf"];

/** Returns the part of a running configuration that the wanted one lacks. */
export function lostFields(running: Tree, wanted: unknown): Tree {
    const entries = Object.entries(running).flatMap(([key, value]) => {
        const other = valueAt(wanted, [key]);
        const lost = isTree(value) ? lostFields(value, other) : value;
        const isEmpty =
            unset.includes(lost) ||
            (zeros.includes(lost) && other !== undefined && !unset.includes(other)) ||
            (typeof lost === "object" && Object.keys(lost as object).length === 0);
        return isEmpty || comparedElsewhere.test(key) || isDeepStrictEqual(value, other) ? [] : [[key, lost]];
    });
    return Object.fromEntries(entries);
}

/** @param path of the configuration in the stack file */
export function fieldDifferences(node: string, path: string, running: Tree, wanted: unknown): Difference[] {
    return Object.entries(lostFields(running, wanted)).map(([key, value]) => ({
        node,
        words: `${key === "networking" ? "network" : `${path}.${key}`}: ${JSON.stringify(value)}`,
        isLoss: true,
    }));
}

/** Names in the API server's certificate that kubeadm would not give it. Source: kubeadm, pkiutil.GetAPIServerAltNames */
export function furtherNames({ name, pods, certificateNames, stored }: RunningMaster, given: string[]): string[] {
    const { serviceSubnet, dnsDomain } = stored.cluster.networking as Record<string, string>;
    const [a, b, c, d] = ipaddr.IPv4.networkAddressFromCIDR(serviceSubnet).octets;
    const ofService = ["", ".default", ".default.svc", `.default.svc.${dnsDomain}`].map((end) => `kubernetes${end}`);
    const normal = (one: string): string => (ipaddr.IPv6.isValid(one) ? ipaddr.parse(one).toString() : one);
    const known = [name, addressOf(pods), [a, b, c, d + 1].join("."), ...ofService, ...given].map(normal);
    return certificateNames.map(normal).filter((one) => !known.includes(one));
}

/** One line for each difference, with the nodes that have it. */
export function differencesInWords(differences: Difference[]): string[] {
    return [...new Set(differences.map(({ words }) => words))].map((words) => {
        const nodes = [...new Set(differences.flatMap((one) => (one.words === words ? one.node : [])))];
        return `${nodes.slice(0, 5).join(", ")}${nodes.length > 5 ? ` and ${nodes.length - 5} more` : ""}: ${words}`;
    });
}
