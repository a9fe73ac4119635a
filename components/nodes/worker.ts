import type { ComponentResourceOptions, Resource } from "@pulumi/pulumi";
import { kubeletSettings, workerJoinConfiguration } from "../hostFiles/kubeadmConfiguration";
import { requireCluster } from "../pulumi/innerComponent";
import { workerType } from "../pulumi/nodeTypes";
import { workerScripts } from "../ssh/hostScripts";
import { ClusterNode, type ClusterNodeArgs, type NodeKind } from "./node";

/** A worker node. There may be thousands, so it has only its steps and their holds. Its host gets only its own key. */
export class Worker extends ClusterNode {
    constructor(args: ClusterNodeArgs, opts: ComponentResourceOptions) {
        requireCluster("Worker", args?.plan);
        super(workerType, args, (parent) => workerKind(args, parent), opts);
    }
}

function workerKind({ plan, host, pki }: ClusterNodeArgs, parent: Resource): NodeKind {
    // If the user keeps the CA's key, the certificate takes four more resources: their command must not sign it in every run.
    const identity = pki.given && pki.nodeCertificate(host.name, { parent });
    const given = identity && pki.given?.ofWorker(identity);
    return {
        role: "worker",
        scripts: workerScripts(plan.packages.source),
        joinConfiguration: workerJoinConfiguration(plan, host),
        settings: kubeletSettings(plan),
        identity: pki.identities.joining(host, identity),
        actsAs: pki.identities.nodeFiles(host, identity),
        maintainFiles: given && pki.given?.besideOfWorker(given),
        joinFiles: given,
    };
}
