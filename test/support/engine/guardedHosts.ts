import { join } from "node:path";
import { allScripts } from "../../../components/ssh/hostScripts";
import { HostFolder } from "../hostFolder";

const realSteps = ["refuse-deletion"];

const named = (role: string) => `mkdir -p /etc/kubeadm-ha/; echo "$STEP_HOST_NAME" >/etc/kubeadm-ha/${role}.conf`;

/** What hosts/step reads of the other steps' effects. */
const effects = {
    prepare: `refuse_other_cluster_id; carry_cluster_id; ${named("host")}`,
    "install-load-balancer": named("load-balancer"),
    departures: "carry_cluster_id",
    join: "echo >/var/lib/kubeadm-ha/joined",
    "join-etcd": "echo >/var/lib/kubeadm-ha/joined",
};

/** Hosts on which the real hosts/step decides whether a step runs. The step then only writes its name to the file `ran`. */
export function guardedHosts(folder: string, addresses: string[]): HostFolder[] {
    const scripts = allScripts();
    return addresses.map((address) => {
        const host = new HostFolder(join(folder, address), scripts);
        for (const step of scripts.flatMap((path) => /^steps\/(.*)\.sh$/.exec(path)?.[1] ?? [])) {
            if (!realSteps.includes(step)) {
                const lines = ['. "$STEP_LIB/core/cluster-id.sh"', host.relocate(effects[step] ?? "")];
                host.write(`scripts/steps/${step}.sh`, `${lines.join("\n")}\necho ${step} >>${host.path}/ran\n`);
            }
        }
        return host;
    });
}
