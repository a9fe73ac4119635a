import type { types } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan } from "../../config/clusterPlan";
import { type Place, placesOf } from "../hostFiles/places";
import { hostStateType } from "../pulumi/pluginTypes";
import { resourceName } from "../pulumi/resourceNames";
import type { SshAccess } from "../ssh/sshAccess";
import type { Elevation } from "../ssh/sudo";

/** Inputs of a host's state, for the plugin in package/. */
export interface HostStateInputs extends Omit<Place, "address"> {
    connection: pulumi.Input<types.input.remote.ConnectionArgs>;
    elevation: pulumi.Input<Elevation>;
}

/** Number of repairs by host name. */
export type Repairs = Record<string, pulumi.Output<number>>;

class HostState extends pulumi.CustomResource {
    /** Increases whenever changes by hand were found on the host. Then its steps run again, and undo them. */
    declare readonly repairs: pulumi.Output<number>;

    constructor(name: string, inputs: HostStateInputs, opts: pulumi.CustomResourceOptions) {
        super(hostStateType, name, { differences: undefined, repairs: undefined, ...inputs }, opts);
    }
}

/**
 * Registers the state of each host, if the configuration has `drift: true`. Only a refresh connects to the hosts. Then
 * the output `differences` lists what was changed by hand, and the preview shows it.
 * @returns the number of repairs of each host, by its name
 */
export function watchHosts(
    cluster: string,
    plan: ClusterPlan,
    access: SshAccess,
    opts: pulumi.CustomResourceOptions,
): Repairs {
    const repairs: Repairs = {};
    for (const { address, ...place } of plan.drift ? placesOf(plan).filter(({ paused }) => !paused) : []) {
        const { name } = place;
        const inputs: HostStateInputs = {
            ...place,
            connection: pulumi.secret(access.connection(name)),
            elevation: pulumi.secret(access.elevation(name)),
        };
        repairs[name] = new HostState(resourceName(cluster, name, "state"), inputs, opts).repairs;
    }
    return repairs;
}
