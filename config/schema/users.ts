import { z } from "zod";

/** Users of kubeadm's own certificates. Names with a colon, such as system:admin, are reserved, too. */
const reservedNames = [
    "kubernetes-admin",
    "kubernetes-super-admin",
    "kube-apiserver",
    "kube-apiserver-kubelet-client",
    "kube-apiserver-etcd-client",
    "front-proxy-client",
];

/** Returns when a login ends, or undefined if `until` is neither a date nor a time. A date means the whole day. */
export function endOfLogin(until: string): Date | undefined {
    // Without quotes, it arrives as Go prints it: 2027-06-30 00:00:00 +0000 UTC
    const time = until
        .replace(/^(\d{4}-\d\d-\d\d)( 00:00:00 \+0000 UTC)?$/, "$1T23:59:59Z")
        .replace(/ (\S+) ([-+]\d\d)(\d\d) \S+$/, "T$1$2:$3");
    return z.iso.datetime({ offset: true }).safeParse(time).success ? new Date(time) : undefined;
}

/** Schema of an entry of `users`. */
export const user = z.strictObject({
    name: z
        .string()
        .refine((name) => !reservedNames.includes(name) && !/^(system|kubeadm|kubeadm-ha):/.test(name), {
            error: "is reserved: Kubernetes or kubeadm uses it for a part of the cluster",
            abort: true,
        })
        .regex(/^[a-zA-Z0-9][-\w.@]{0,63}$/, {
            error: "is not a name of up to 64 letters, digits and the characters - _ . @",
        })
        .describe("Name in the audit log, and for the command `kubeconfig`.")
        .meta({ examples: ["deploy"] }),
    role: z
        .string()
        .regex(/^[a-zA-Z0-9][-\w.:]{0,199}$/, { error: "is not the name of a ClusterRole" })
        .describe("A ClusterRole, such as `view`, `edit`, `admin` or `cluster-admin`.")
        .meta({ examples: ["edit"] }),
    namespaces: z
        .array(z.string().regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/, { error: "is not the name of a namespace" }))
        .min(1)
        .optional()
        .describe("Namespaces in which the role applies. Missing ones are created. Default: the whole cluster.")
        .meta({ examples: [["shop"]] }),
    until: z
        .string()
        .refine((text) => endOfLogin(text) !== undefined, {
            error: "is neither a date such as 2027-06-30, nor a time such as 2027-06-30T18:00:00Z",
        })
        .optional()
        .describe(
            "Last day of the login in UTC, or a time. A change revokes its kubeconfig. Default: the end of the CA.",
        )
        .meta({ examples: ["2027-06-30"] }),
});

export type UserConfig = z.output<typeof user>;
