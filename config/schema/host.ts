import { z } from "zod";
import { filePath, hostAddress, hostKey, oneWord } from "./formats";

/** Settings for SSH, and settings that all kinds of hosts have. */

const sshUser = oneWord.meta({ examples: ["ops"] });
const noPort = "is not a port: ports are 1 to 65535";
export const portNumber = z.int().min(1, noPort).max(65535, noPort);
const privateKeyFile = filePath.optional().meta({ examples: ["./id_ed25519"] });

const bastion = z.strictObject({
    host: hostAddress.describe("Address or DNS name of the bastion."),
    port: portNumber.default(22).describe("Port of the bastion's sshd."),
    user: sshUser.optional().describe("Login user on the bastion. Default: the user for the host behind it."),
    hostKey: hostKey.optional().describe("The bastion's host key. Default: looked up in `ssh.knownHosts`."),
    privateKeyFile: privateKeyFile.describe(
        "File with the private key for the bastion. Default: the key for the host behind it.",
    ),
});

const sshFiles = {
    privateKeyFile: privateKeyFile.describe(
        "File with the private key, relative to the project, or to your home folder (`~/…`). If neither this nor the secret `sshPrivateKey` is set, the SSH agent is used. A public key chooses one key of the agent.",
    ),
    knownHosts: filePath
        .optional()
        .describe("known_hosts file, relative to the project, with the keys of all hosts without `hostKey`."),
};

export const ssh = z.strictObject({
    user: sshUser
        .default("root")
        .describe("Login user. Users other than root need sudo, without a password or with the secret `sudoPassword`."),
    port: portNumber.default(22).describe("Port of sshd."),
    ...sshFiles,
    hostKeys: z
        .enum(["configured", "firstUse"])
        .optional()
        .meta({ examples: ["firstUse"] })
        .describe(
            "`firstUse` trusts the key that a host without a configured one shows first, and keeps it in the state. Whoever intercepts that connection gets the cluster's keys. Default: `configured`.",
        ),
    configFile: filePath
        .optional()
        .meta({ examples: ["~/.ssh/config"] })
        .describe(
            "OpenSSH's configuration. Each `host` may then be an alias, and the file has the defaults for user, port, key, known_hosts and bastion. Default: no such file is read.",
        ),
    bastion: bastion
        .optional()
        .describe("Host through which SSH connects to the other hosts; nothing is installed on it."),
});

/** Has no defaults: a setting that a host does not have is that of all hosts. */
const sshOfHost = z.strictObject({
    user: sshUser.optional(),
    port: portNumber.optional(),
    ...sshFiles,
    bastion: z
        .union([z.literal("none"), bastion], {
            error: "is neither a bastion with host, port, user, hostKey, privateKeyFile, nor none",
        })
        .optional(),
});

/** Completes the sentence "PATH …". */
export const cannotBePaused =
    "is only for workers: masters, etcd hosts and load balancers serve the others, so they must have the same version, certificates and members. Switch the host on, or replace it with 'lost: true'";

export const hostFields = {
    // With the type `never`, a program could not use one type for its nodes and its other hosts.
    paused: z.never({ error: cannotBePaused }).optional() as unknown as z.ZodOptional<z.ZodBoolean>,
    host: hostAddress.describe("Address or DNS name that SSH connects to."),
    hostKey: hostKey
        .meta({ examples: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5…"] })
        .optional()
        .describe("Host key as in /etc/ssh/ssh_host_*_key.pub. Default: looked up in `ssh.knownHosts`."),
    instance: z
        .string()
        .min(1)
        .optional()
        .meta({ examples: ["4711/debian-13"] })
        .describe(
            "Text that changes when the host gets a new disk, such as its machine's id and image. If it changes, a load balancer, or a worker in allowLossOf, is set up again. For other hosts, the preview refuses the change (docs/own-program.md#guard-the-disks).",
        ),
    ssh: sshOfHost
        .optional()
        .describe("SSH settings of this host that differ from `ssh` above; `bastion: none` connects directly."),
};

export const nodeIpField = z
    .ipv4("is not an IPv4 address")
    .meta({ examples: ["192.0.2.11"] })
    .optional();

export const resetField = z
    .boolean()
    .default(false)
    .describe(
        "Allows `kubeadm reset` to wipe the remains of an earlier cluster before this host joins. A running node of this cluster is never wiped.",
    );

export const adoptField = z
    .boolean()
    .default(false)
    .describe(
        "This master already runs in a cluster that was created with kubeadm by hand, and that cluster is adopted. Keep the setting on at least one master until you set `adoption: managed`. Masters only.",
    );

export const lostField = z
    .boolean()
    .default(false)
    .describe(
        "The host will not come back. A running host removes it from the cluster, without a connection to it. Delete the entry afterwards.",
    );
