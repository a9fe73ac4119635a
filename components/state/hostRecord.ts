import type { types } from "@pulumi/command";
import { undoSuffix } from "../pulumi/resourceNames";
import type { Role, UndoneStepName } from "../pulumi/steps";

/**
 * What the state keeps about a host, or about a step that must be undone when it goes. It has no command: the running program
 * decides what its deletion means (components/cluster/phases/leave.ts).
 */
export interface HostRecord {
    /** The cluster's id. */
    cluster?: string;
    host: string;
    role: Role;
    /** Only in the record of a step. */
    step?: UndoneStepName;
    /** What follows the step in its name. */
    suffix?: string;
    /** Arguments of the script that undoes the step. */
    args?: string[];
    /** That of the last run, a secret. A lost host has none. */
    login?: StoredLogin;
    /** Nothing runs when such a record goes. */
    lost?: boolean;
    /** How often the host has been configured again after `lost: true`. Default: never. */
    returns?: number;
    /** Only with `runner: command`: of the steps that run again when they change, by their names without the cluster's. */
    steps?: Record<string, Attempt>;
}

/** What the last run was about to do in a step. */
export interface Attempt {
    /** Of the step's command and stdin, a secret. */
    digest: string;
    /** Increases with each change of the step, also with one that takes a failed change back. */
    number: number;
    /** What previews show of its files. */
    files?: Record<string, string>;
}

export interface StoredLogin {
    connection: types.input.remote.ConnectionArgs;
    elevation: { how: "root" | "passwordless" } | { how: "password"; password: string };
}

/** The name of a record's resource, without that of the cluster: "w1-record", "w1-drain-undo". */
export function recordName({ host, step, suffix }: Pick<HostRecord, "host" | "step" | "suffix">): string {
    return step ? `${[host, step, suffix].filter(Boolean).join("-")}${undoSuffix}` : `${host}-record`;
}

/** The engine finds a hook by the name that the state has. */
export function hookName(cluster: string): string {
    return `${cluster}-remove-host`;
}
