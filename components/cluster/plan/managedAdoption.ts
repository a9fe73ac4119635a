import * as pulumi from "@pulumi/pulumi";
import { pausedWorkers } from "../../../config/pools";
import { wasAdopted } from "../../../config/schema/adoption";
import { broughtKeys } from "../../adoption/broughtKeys";
import type { BroughtKeys } from "../../hostFiles/encryptionConfiguration";
import { isMocked } from "../../pulumi/mocks";
import type { ClusterInputs } from "../clusterInputs";
import { outdatedNodes, type PreviousCluster } from "../previousCluster";
import { someNames } from "../someNames";

/**
 * Returns what the run does if it makes the cluster managed.
 * @throws RunError if `adoption: managed` comes too early, or is removed
 */
export function checkManagedAdoption({ plan, recovery }: ClusterInputs, previous: PreviousCluster): string[] {
    const refuse = (words: string): never => {
        throw new pulumi.RunError(`${words} No host was changed. See docs/adopting.md.`);
    };
    if (previous.isManaged && !plan.adoption) {
        refuse("The cluster is managed, and there is no way back. Set 'adoption: managed' again.");
    }
    if (previous.isManaged || !plan.adoption || recovery?.isPending || isMocked()) {
        return [];
    }
    if (!previous.isInitialized || !previous.isAdopted) {
        refuse(
            "'adoption: managed' is for a cluster that this stack has adopted. Remove it. To adopt a cluster, first run 'pulumi up' with 'adopt: true' on its masters.",
        );
    }
    const joining = [...plan.masters, ...plan.workers].filter(({ name }) => !previous.joined.has(name));
    const others = [
        joining.length > 0 && `the join of ${someNames(joining.map(({ name }) => name))}`,
        pausedWorkers(plan).length > 0 && "the pause of a worker",
        outdatedNodes(plan, previous).length > 0 && "an upgrade",
        (plan.pki.rotate || plan.pki.generation > 1) && "a CA rotation",
    ].filter(Boolean);
    if (others.length > 0) {
        refuse(
            `'adoption: managed' cannot begin in the same run as ${others.join(" or ")}. Make one change after the other.`,
        );
    }
    return [
        "The cluster becomes managed, unless a node would lose a setting. One node after another gets the stack's settings, and masters renew their certificates. There is no way back.",
    ];
}

/** The keys that the state is to have after this run. @throws RunError */
export function checkBroughtKeys(
    { plan, recovery }: ClusterInputs,
    previous: PreviousCluster,
): BroughtKeys | undefined {
    return wasAdopted(plan)
        ? broughtKeys(
              plan,
              previous.broughtKeys ?? recovery?.broughtKeys,
              previous.encryptionPhase?.rotate === "decrypt",
          )
        : undefined;
}
