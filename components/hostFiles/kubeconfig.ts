import type { ClusterPlan } from "../../config/clusterPlan";

export interface KubeconfigParts {
    /** host:port of the API server. */
    endpoint: string;
    /** The cluster's CA: its certificate as PEM, or the path of a file on the host. */
    ca: { certificate: string } | { file: string };
    /** Name of the user entry. */
    user: string;
    /** The default for commands. */
    namespace?: string;
    /** Client certificate and its private key: PEM, or the path of a file on the host that contains both. */
    client: { certificate: string; privateKey: string } | { file: string };
}

/** A kubeconfig with one user, who authenticates with a client certificate. It is JSON, which is also valid YAML. */
export function renderKubeconfig({ endpoint, ca, user, namespace, client }: KubeconfigParts): string {
    const credentials =
        "file" in client
            ? { "client-certificate": client.file, "client-key": client.file }
            : { "client-certificate-data": base64(client.certificate), "client-key-data": base64(client.privateKey) };
    return kubeconfigWith(endpoint, ca, [{ name: user, user: credentials }], namespace);
}

/** A kubeconfig with a context for each user. The first is the current one. */
export function kubeconfigWith(
    endpoint: string,
    ca: KubeconfigParts["ca"],
    users: { name: string; user: object }[],
    namespace?: string,
): string {
    const kubeconfig = {
        apiVersion: "v1",
        kind: "Config",
        clusters: [
            {
                name: "kubernetes",
                cluster: {
                    server: `https://${endpoint}`,
                    ...("file" in ca
                        ? { "certificate-authority": ca.file }
                        : { "certificate-authority-data": base64(ca.certificate) }),
                },
            },
        ],
        users,
        contexts: users.map(({ name }) => ({
            name: `${name}@kubernetes`,
            context: { cluster: "kubernetes", user: name, namespace },
        })),
        "current-context": `${users[0].name}@kubernetes`,
    };
    return `${JSON.stringify(kubeconfig, null, 2)}\n`;
}

/** The same kubeconfig for clients outside the cluster. Every API server's certificate has the name "kubernetes". */
export function withClientAccess(kubeconfig: string, { endpoint, proxyUrl }: ClusterPlan["clientAccess"] = {}): string {
    const parsed = JSON.parse(kubeconfig);
    Object.assign(
        parsed.clusters[0].cluster,
        endpoint && { server: `https://${endpoint}`, "tls-server-name": "kubernetes" },
        proxyUrl && { "proxy-url": proxyUrl },
    );
    return `${JSON.stringify(parsed, null, 2)}\n`;
}

export function base64(text: string): string {
    return Buffer.from(text).toString("base64");
}
