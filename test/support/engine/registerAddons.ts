import * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../../components/addons/addons";
import type { AddonResource } from "../../../components/addons/ownership";
import { manifestType } from "../../../components/pulumi/clusterTypes";
import { resolved } from "../../../components/pulumi/resolved";
import type { AnyMaster } from "../../../components/ssh/anyMaster";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../configs/examples";

export interface AddonsRun {
    component: Addons;
    /** What the next run finds. */
    state: AddonResource[];
    /** By the name of the resource. */
    options: Map<string, pulumi.ResourceOptions>;
}

/**
 * Registers only the add-ons on mocks, after a run that has left this state.
 * @param anyMaster only hooks use it, and mocks call none
 * @param transformations those of the user
 */
export async function registerAddons(
    addons: ClusterConfig["addons"],
    previous: AddonResource[] = [],
    anyMaster?: AnyMaster,
    transformations: pulumi.ResourceTransformation[] = [],
): Promise<AddonsRun> {
    const run: Omit<AddonsRun, "component"> = { state: [], options: new Map() };
    const short = (name: string): string => name.replace(/^c-addons-/, "");
    await pulumi.runtime.setMocks({
        call: () => ({}),
        newResource: ({ type, name, inputs }) => {
            const state = {
                ...inputs,
                // Source: pulumi/pulumi-kubernetes, checkpointObject in provider/pkg/provider/provider.go
                ...(inputs.kind && { __inputs: inputs }),
            };
            // The engine returns the state without the marks of secrets.
            const outputs = JSON.parse(JSON.stringify(state), (_, value) =>
                pulumi.runtime.isRpcSecret(value) ? value.value : value,
            );
            run.state.push({ urn: `urn:pulumi:s::p::${type}::${name}`, type, name: short(name), outputs });
            return { id: name, state };
        },
    });
    const before = new pulumi.ComponentResource("test:index:Before", "before");
    const all: pulumi.Resource[] = [];
    const ofManifests = new Map<string, object>();
    const remember = ({ type, name, opts, resource }: pulumi.ResourceTransformationArgs): undefined => {
        run.options.set(short(name), opts);
        all.push(resource);
        if (type === manifestType) {
            // Mocks drop the outputs of components.
            Object.assign(resource, {
                registerOutputs: (outputs?: object) => outputs && ofManifests.set(name, outputs),
            });
        }
    };
    const component = new Addons(
        "c-addons",
        {
            plan: planCluster(smallCluster({ network: { cni: "none" }, addons })),
            previous: { addons: previous },
            anyMaster,
            kubeconfig: "",
            wholeCluster: before,
            initialized: before,
            granted: before,
            prepared: [],
            nodes: [],
        },
        { transformations: [remember, ...transformations] },
    );
    await component.objectResources();
    // The mocks do not get a resource's parent, whose type is in its URN.
    const urns = await resolved(all.map(({ urn }) => urn));
    for (const one of run.state) {
        one.urn = urns.find((urn) => urn.endsWith(`${one.type}::c-addons-${one.name}`)) ?? one.urn;
    }
    for (const one of run.state.filter(({ type }) => type === manifestType)) {
        one.outputs = { ...(await resolved(ofManifests.get(`c-addons-${one.name}`))) };
    }
    return { ...run, component };
}
