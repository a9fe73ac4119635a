import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { NodeConfig } from "../../config/schema/cluster";
import { nodeAddresses } from "../../config/schema/nodeAddress";
import { exactValidityHours, validityHours } from "../../config/validation/certificateValidity";
import type { DeliveredFile } from "../hostFiles/delivery";
import { renderKubeconfig } from "../hostFiles/kubeconfig";
import { parsedOr, placeholder } from "../pulumi/mocks";
import { ClientCertificate } from "./clientCertificate";
import { type Identity, IdentityIssuer, type IssuedIdentity } from "./clientCertificateIssuer";
import type { CaPair } from "./pkiSource";

/** Paths of the cluster's CA certificate on a host: `given` exists while a step runs, `node` exists on every node. */
export const caFiles = { given: "/run/kubeadm-ha/cluster-ca.crt", node: "/etc/kubernetes/pki/ca.crt" };

const hour = 3_600_000;

/** A function, because pulumi.all would copy an IdentityIssuer without its methods. */
type Issue = (identity: IssuedIdentity) => Identity;

const issueMocked: Issue = () => ({ certificate: placeholder, privateKey: placeholder });

export interface StepIdentitiesArgs {
    plan: ClusterPlan;
    ca: CaPair;
    /** Expiry of the certificates that kubeadm makes on masters, RFC 3339: these identities expire then, too. */
    until: pulumi.Output<string>;
    /** The administrator's certificate on the masters, if the user keeps the CA's key. */
    administrator?: ClientCertificate;
}

/**
 * Identities with which steps use the API server. On a master it is an administrator: the CA's key on that host could
 * sign one anyway. On a worker it is the node itself, which the node authorizer and the admission plugin
 * NodeRestriction limit to its own Node and pods (https://kubernetes.io/docs/reference/access-authn-authz/node/).
 */
export class StepIdentities {
    /** Undefined if the user keeps the CA's key. */
    private readonly issuer?: pulumi.Output<Issue>;
    /** The load balancers' certificate, if the user keeps the CA's key. They share it: each one costs a signature. */
    private observer?: ClientCertificate;

    constructor(private readonly args: StepIdentitiesArgs) {
        const { certificate, privateKey } = args.ca;
        this.issuer =
            privateKey &&
            pulumi.all([certificate, privateKey]).apply(([pem, key]) =>
                parsedOr(issueMocked, (): Issue => {
                    const issuer = new IdentityIssuer({ certificate: pem, privateKey: key });
                    return (identity) => issuer.issue(identity);
                }),
            );
    }

    /** Kubeconfig for a step on a master. */
    administratorFiles(caFile: string): pulumi.Output<DeliveredFile[]> {
        const subject = { commonName: "kubernetes-admin", organization: "kubeadm:cluster-admins" };
        return secretFile("admin.conf", this.kubeconfig(subject, caFile, this.args.administrator));
    }

    /**
     * Kubeconfig for a step on a worker.
     * @param given the node's certificate, if the user keeps the CA's key
     */
    nodeFiles({ name }: NodeConfig, given?: ClientCertificate): pulumi.Output<DeliveredFile[]> {
        return secretFile("node.conf", this.kubeconfig(nodeSubject(name), caFiles.node, given));
    }

    /**
     * Kubeconfig for the join. It can read what `kubeadm join` needs, and request the node's own kubelet certificate.
     * It is valid for a day, so it is different in every run.
     */
    joining({ name }: NodeConfig, given?: ClientCertificate): pulumi.Output<string> {
        const now = Date.now();
        const validity = { notBefore: new Date(now - hour), notAfter: new Date(now + 24 * hour) };
        return this.kubeconfig({ ...nodeSubject(name), ...validity }, caFiles.given, given);
    }

    /**
     * Identity of the load balancers' hosts, which can read Nodes and little else. It has kube-proxy's rights
     * (ClusterRole system:node-proxier), because every cluster has them.
     */
    observerFiles(name: string, opts: pulumi.CustomResourceOptions): pulumi.Output<DeliveredFile[]> {
        const subject = { commonName: "system:kube-proxy", organization: "kubeadm-ha:observers" };
        if (!this.issuer) {
            this.observer ??= new ClientCertificate(name, { ca: this.args.ca, ...subject }, opts);
        }
        const { certificate, privateKey } = this.observer ?? this.issue(subject);
        const files = [secretFile("observer.crt", certificate), secretFile("observer.key", privateKey)];
        return pulumi.all(files).apply((lists) => lists.flat());
    }

    /**
     * kubelet's serving certificate, if the cluster's CA must sign it (`serverTLSBootstrap`). Kubernetes does not
     * approve kubelets' requests for such certificates by itself. Source:
     * https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#kubelet-serving-certs
     */
    servingFiles(node: NodeConfig): pulumi.Output<DeliveredFile[]> {
        const { adopted, kubeadm } = this.args.plan;
        // An adopted cluster keeps its own settings.
        if (adopted || !kubeadm.kubeletConfiguration.serverTLSBootstrap) {
            return pulumi.output([]);
        }
        const serves = [node.name, ...nodeAddresses(node)];
        // kubelet requests a new one after 70 % of the validity at the earliest. Pulumi delivers one before that.
        const content = this.issue({ ...nodeSubject(node.name), serves }, 1.5).apply(
            ({ certificate, privateKey }) => `${certificate}${privateKey}`,
        );
        return secretFile("kubelet-server.pem", content);
    }

    private kubeconfig(
        subject: IssuedIdentity,
        caFile: string,
        given: ClientCertificate | undefined,
    ): pulumi.Output<string> {
        const { endpoint } = this.args.plan;
        const user = subject.commonName;
        return (
            given?.kubeconfig(endpoint, caFile) ??
            this.issue(subject).apply((client) => renderKubeconfig({ endpoint, ca: { file: caFile }, user, client }))
        );
    }

    /** @param share validity, relative to that of the masters' certificates */
    private issue(identity: IssuedIdentity, share = 1): pulumi.Output<Identity> {
        const { plan } = this.args;
        const validity = Math.round(exactValidityHours(plan) * hour);
        const issuer = this.issuer as pulumi.Output<Issue>;
        // A saved plan fixes the dependencies. A preview does not see those inside the `apply` of an unknown value.
        return pulumi.all([this.args.until, issuer]).apply(([until, issue]) => {
            const begin = Date.parse(until) - validityHours(plan) * hour;
            const notAfter = new Date(begin + share * validity);
            const notBefore = new Date(begin - hour); // for hosts whose clock is behind
            return issue({ notBefore, notAfter, ...identity });
        });
    }
}

/** The group system:nodes makes it a node (https://kubernetes.io/docs/reference/access-authn-authz/node/). */
function nodeSubject(node: string): IssuedIdentity {
    return { commonName: `system:node:${node}`, organization: "system:nodes" };
}

function secretFile(name: string, content: pulumi.Output<string>): pulumi.Output<DeliveredFile[]> {
    return pulumi.secret(content.apply((text) => [{ path: `/run/kubeadm-ha/${name}`, mode: "0600", content: text }]));
}
