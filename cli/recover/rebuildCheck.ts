import { once } from "node:events";
import { connect } from "node:tls";
import { settingsOfData, type UploadedCluster } from "../../components/hostFiles/uploadedCluster";
import type { ClusterPlan } from "../../config/clusterPlan";
import { wasAdopted } from "../../config/schema/adoption";
import { splitHostAndPort } from "../../config/schema/formats";
import { minorOf } from "../../config/schema/kubernetesVersions";
import type { ClusterHosts } from "../stack/clusterHosts";
import { askOwnership } from "./ownership";

/**
 * Says how the stack file must change to fit the data of an upload.
 * @param setsEncryption whether it has that setting
 */
export function unfitSettings(
    plan: ClusterPlan,
    setsEncryption: boolean,
    { settings, administrator, encryption }: UploadedCluster,
    kubernetes: string,
): string[] {
    const own = settingsOfData(plan);
    return [
        minorOf(kubernetes) !== minorOf(plan.kubernetesVersion) &&
            `kubernetesVersion is ${plan.kubernetesVersion}, but the snapshot is of ${kubernetes}.`,
        ...Object.entries(settings).map(
            ([path, value]) => own[path] !== value && `${path} is ${own[path]}, but the snapshot needs ${value}.`,
        ),
        setsEncryption &&
            phaseOf(plan.encryption) !== phaseOf(encryption) &&
            `encryption must be ${JSON.stringify(encryption ?? false)}, as in the snapshot, or be left out.`,
        plan.pki.administrator < administrator &&
            `pki.administrator must be ${administrator} or more, or a revoked kubeconfig would be valid again.`,
        plan.pki.rotate && "Remove pki.rotate: the cluster gets the CAs that were signing at the time of the snapshot.",
        wasAdopted(plan) && "Remove 'adopt' and 'adoption': the cluster is created from the stack's settings.",
    ].filter((reason) => typeof reason === "string");
}

/** Says why a rehearsal would take the address of the original. */
export function sharedAddresses({ endpoint, virtualIp }: ClusterPlan, original: UploadedCluster): string[] {
    const taken = [splitHostAndPort(original.endpoint).host, original.virtualIp];
    const shared = [splitHostAndPort(endpoint).host, virtualIp?.address].find((one) => one && taken.includes(one));
    return shared ? [`${shared} is the address of the original cluster. Give the rehearsal its own endpoint.`] : [];
}

/** Two clusters would run the same workloads, and upload to the same place. */
export async function livingOriginal({ endpoint, pki }: UploadedCluster): Promise<string[]> {
    const { host, port } = splitHostAndPort(endpoint);
    const trust = { ca: pki["ca.crt"], allowPartialTrustChain: true, checkServerIdentity: (): undefined => undefined };
    const socket = connect({ host, port: Number(port), ...trust });
    try {
        await once(socket, "secureConnect", { signal: AbortSignal.timeout(5000) });
        return [
            `The cluster is not lost: it answers at ${endpoint}. To rehearse, add --rehearse. If only its state is lost, use --state.`,
        ];
    } catch {
        return [];
    } finally {
        socket.destroy();
    }
}

/** Asks the hosts of the stack file, and changes none. */
export async function unusableHosts(hosts: ClusterHosts): Promise<string[]> {
    return (await askOwnership(hosts, [])).flatMap((host) => {
        if ("silent" in host) {
            return `${host.name} cannot be asked: ${host.silent}`;
        }
        const [role] = host.answer.role;
        const step = role === "load-balancer" ? "remove-load-balancer" : "reset";
        return role
            ? `${host.name} is a ${role} of a cluster. Choose another machine. Only if that cluster is lost, run '/usr/local/lib/kubeadm-ha/step ${step} </dev/null' there.`
            : [];
    });
}

function phaseOf(encryption: UploadedCluster["encryption"]): string {
    return JSON.stringify([encryption?.resources, encryption?.generation, encryption?.rotate]);
}
