import type { ClusterPlan } from "../../config/clusterPlan";

/** Subjects that the API server reads from a file, with the argument that names it. */
const argumentOf = {
    authorization: "authorization-config",
    authentication: "authentication-config",
    audit: "audit-policy-file",
};
type Subject = keyof typeof argumentOf;

type ApiServer = NonNullable<ClusterPlan["kubeadm"]["clusterConfiguration"]["apiServer"]>;
type Argument = NonNullable<ApiServer["extraArgs"]>[number];
type Volume = NonNullable<ApiServer["extraVolumes"]>[number];

/** Folder in the API server's container with the masters' files for the control plane (kubeadm.files). */
export function apiServerFolder(subject: Subject): string {
    return `/etc/kubeadm-ha/${subject}`;
}

/**
 * Adds files to all masters of a plan. The API servers get the first one as their argument.
 * @param files contents by name
 * @param more further settings of the API servers
 */
export function withApiServerFiles(
    plan: ClusterPlan,
    subject: Subject,
    files: Record<string, string>,
    more: { extraArgs: Argument[]; extraVolumes: Volume[] } = { extraArgs: [], extraVolumes: [] },
): ClusterPlan {
    const { kubeadm } = plan;
    const { clusterConfiguration } = kubeadm;
    const { apiServer = {} } = clusterConfiguration;
    const folder = apiServerFolder(subject);
    const argument = { name: argumentOf[subject], value: `${folder}/${Object.keys(files)[0]}` };
    const volume = {
        name: `kubeadm-ha-${subject}`,
        hostPath: "/etc/kubernetes/files",
        mountPath: folder,
        readOnly: true,
    };
    return {
        ...plan,
        kubeadm: {
            ...kubeadm,
            files: { ...kubeadm.files, ...files },
            clusterConfiguration: {
                ...clusterConfiguration,
                apiServer: {
                    ...apiServer,
                    extraArgs: [...(apiServer.extraArgs ?? []), argument, ...more.extraArgs],
                    extraVolumes: [...(apiServer.extraVolumes ?? []), volume, ...more.extraVolumes],
                },
            },
        },
    };
}
