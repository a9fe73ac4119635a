import type { ComponentResourceOptions, Resource } from "@pulumi/pulumi";
import { kubeletSettings, workerJoinConfiguration } from "../hostFiles/kubeadmConfiguration";
import type { ClientCertificate } from "../pki/clientCertificate";
import { workerType } from "../pulumi/nodeTypes";
import { workerScripts } from "../ssh/hostScripts";
import { ClusterNode, type ClusterNodeArgs } from "./node";
import { NodeComponent } from "./nodeComponent";

/**
 * A worker node. There may be thousands, so it has only its steps and their holds, and no component. Its host gets only its own key.
 */
export class Worker extends ClusterNode {
    constructor(args: ClusterNodeArgs, { parent }: ComponentResourceOptions) {
        const { plan, host, pki } = args;
        const identity = pki.given && workerIdentity(args, parent);
        const given = identity && pki.given?.ofWorker(identity);
        super(args, {
            role: "worker",
            parent,
            scripts: workerScripts(plan.packages.source),
            joinConfiguration: workerJoinConfiguration(plan, host),
            settings: kubeletSettings(plan),
            identity: pki.identities.joining(host, identity),
            actsAs: pki.identities.nodeFiles(host, identity),
            maintainFiles: given && pki.given?.besideOfWorker(given),
            joinFiles: given,
        });
    }
}

/**
 * The worker's certificate, if the user keeps the CA's key. It takes four more resources, because the user's command
 * must not sign it in every run.
 */
function workerIdentity({ cluster, host, pki }: ClusterNodeArgs, parent?: Resource): ClientCertificate {
    const group = new NodeComponent(workerType, `${cluster}-${host.name}`, { parent });
    return pki.nodeCertificate(host.name, { parent: group });
}
