/** Type of the resource whose operations are in package/. It is part of URNs: never change it. */
export const hostStepType = "kubeadm-ha:index:HostStep";

/** A `remote.Command`. With `runner: command`, every step is one. The PKI of an adopted cluster always is. */
export const commandType = "command:remote:Command";
export const stepTypes = [commandType, hostStepType];

/** Type of the records. */
export const stashType = "pulumi:index:Stash";
