/** Settings below `kubeadm` with a file that an argument of the API servers names. They need `audit: none`. */
export function ownAuditLog(level: string) {
    const folder = (name, path) => ({ name, hostPath: path, mountPath: path });
    const apiServer = {
        extraArgs: [
            { name: "audit-log-path", value: "/var/log/audit/audit.log" },
            { name: "audit-policy-file", value: "/etc/kubernetes/files/own-policy.yaml" },
        ],
        extraVolumes: [
            { ...folder("files", "/etc/kubernetes/files"), readOnly: true },
            { ...folder("audit", "/var/log/audit"), pathType: "DirectoryOrCreate" },
        ],
    };
    const policy = `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: ${level} }]\n`;
    return { files: { "own-policy.yaml": policy }, clusterConfiguration: { apiServer } };
}
