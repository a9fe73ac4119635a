import { parse } from "yaml";
import { valueAt } from "../../config/validation/settingPath";
import type { HostFacts } from "./hostFacts";

/**
 * Checks a host. Returns what is wrong, nothing if all is well, and undefined if the control does not apply to the host.
 * "manual": somebody has to look.
 */
export type Condition = (host: HostFacts) => string[] | "manual" | undefined;

type Accepts = (value: string | undefined) => boolean;

/** These files give no right that `mode` lacks. */
export function modeOf(path: RegExp, mode: number): Condition {
    return ofFiles(path, (file) => ((file.mode & ~mode) === 0 ? undefined : `mode ${file.mode.toString(8)}`));
}

/** These files belong to USER:GROUP. */
export function ownerOf(path: RegExp, owner = "root:root"): Condition {
    return ofFiles(path, (file) => (file.owner === owner ? undefined : `belongs to ${file.owner}`));
}

function ofFiles(path: RegExp, fault: (file: HostFacts["files"][number]) => string | undefined): Condition {
    return ({ files }) => {
        const meant = files.filter((file) => path.test(file.path));
        const faults = meant.flatMap((file) => (fault(file) ? [`${file.path}: ${fault(file)}`] : []));
        return meant.length > 0 ? faults : undefined;
    };
}

/** An argument of a component of the control plane. A host without the component is not concerned. */
export function argument(component: string, name: string, accepts: Accepts): Condition {
    return ({ components }) => {
        const given = components[component];
        if (!given) {
            return undefined;
        }
        return accepts(given[name]) ? [] : [given[name] === undefined ? `no --${name}` : `--${name}=${given[name]}`];
    };
}

export function apiServer(name: string, accepts: Accepts = isSet): Condition {
    return argument("kube-apiserver", name, accepts);
}

/**
 * A field of KubeletConfiguration, which kubelet's argument `flag` overrides. Hosts of an external etcd have a kubelet without
 * an API server, and are not concerned.
 */
export function kubelet(path: string, accepts: (value: unknown) => boolean, flag = ""): Condition {
    return ({ kubelet: settings, files, components }) => {
        if (!files.some((file) => file.path === "/etc/kubernetes/kubelet.conf")) {
            return undefined;
        }
        const given = components.kubelet?.[flag];
        if (given !== undefined) {
            return accepts(parse(given)) ? [] : [`--${flag}=${given}`];
        }
        const value = valueAt(settings, path.split("."));
        return accepts(value) ? [] : [value === undefined ? `no ${path}` : `${path}: ${JSON.stringify(value)}`];
    };
}

/** All of these arguments are set. */
export function areSet(component: string, ...names: string[]): Condition {
    return ({ components }) => {
        const given = components[component];
        return given && names.filter((name) => !isSet(given[name])).map((name) => `no --${name}`);
    };
}

/**
 * An argument that refers to a file of this program. Somebody has to look at a file of the user's.
 * @param unrelated another file of this program, which counts as none
 */
export function ownFile(name: string, file: string, otherwise: Condition, unrelated?: string): Condition {
    return (host) => {
        const given = host.components["kube-apiserver"]?.[name];
        if (given === undefined || (unrelated && given.endsWith(`/${unrelated}`))) {
            return otherwise(host);
        }
        return given.endsWith(`/${file}`) ? [] : "manual";
    };
}

export const isSet: Accepts = (value) => value !== undefined && value !== "";
export const isUnset: Accepts = (value) => value === undefined;
export const is =
    (...values: string[]): Accepts =>
    (value) =>
        values.includes(value ?? "");
export const isNot =
    (...values: string[]): Accepts =>
    (value) =>
        !values.includes(value ?? "");
export const has =
    (word: string): Accepts =>
    (value) =>
        (value ?? "").split(",").includes(word);
export const lacks =
    (word: string): Accepts =>
    (value) =>
        !has(word)(value);
export const atLeast =
    (number: number): Accepts =>
    (value) =>
        Number(value) >= number;
