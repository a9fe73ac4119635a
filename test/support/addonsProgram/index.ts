// Installs only the add-on app.yaml and those of others.json, in the cluster of $KUBECONFIG. This machine runs the commands for a master.
import { exec } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { PersistentVolumeClaim } from "@pulumi/kubernetes/core/v1/persistentVolumeClaim";
import * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../../components/addons/addons";
import { stateAtOnce } from "../../../components/pulumi/stateAtOnce";
import { parseUrn } from "../../../components/pulumi/urn";
import { AnyMaster } from "../../../components/ssh/anyMaster";
import type { ClusterPlan } from "../../../config/clusterPlan";

class LocalMaster extends AnyMaster {
    override async shell(script: string, stdin: string): Promise<string> {
        const running = promisify(exec)(`sh -c '${script}'`);
        running.child.stdin?.end(stdin);
        return (await running).stdout;
    }
}

const inState = Object.entries(stateAtOnce())
    .map(([urn, resource]) => ({ ...parseUrn(urn), urn, outputs: resource?.outputs ?? {} }))
    .filter(({ name }) => name.startsWith("c-addons"))
    .map((one) => ({ ...one, name: one.name.replace("c-addons-", "") }));
const cluster = new pulumi.Stash("cluster", { input: true });
const app = { name: process.env.ADDON ?? "app", manifest: "app.yaml" };
const others = JSON.parse(readFileSync("others.json", "utf8"), (key, value) =>
    key === "password" ? pulumi.secret(value) : value,
);
const plan = { network: { cni: "none" }, addons: [app, ...others] };
const addons = new Addons(
    "c-addons",
    {
        plan: plan as ClusterPlan,
        previous: { addons: inState },
        anyMaster: new LocalMaster([], { login: () => assertNoLogin() }),
        kubeconfig: readFileSync(process.env.KUBECONFIG as string, "utf8"),
        wholeCluster: cluster,
        initialized: cluster,
        granted: cluster,
        prepared: [],
        nodes: [],
    },
    { transforms: [complete] },
);
export const finished = addons.objectResources().then(() => true);

// Up to 0.6.0, the user's resources had the provider of the add-ons.
const provider = process.env.AS_RELEASED ? Reflect.get(addons, "addonProvider") : addons.provider;
new PersistentVolumeClaim(
    "own",
    {
        metadata: { name: "own", annotations: { "pulumi.com/skipAwait": "true" } },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
    { provider, deletedWith: cluster }, // no controller removes its finalizer
);

/** Changes fields that are immutable, as a user's transform may. */
function complete({ name, props, opts }: pulumi.ResourceTransformArgs): pulumi.ResourceTransformResult | undefined {
    if (!name.endsWith("-transformed")) {
        return undefined;
    }
    const spec = JSON.parse(JSON.stringify(props.spec).replace('"pause"', '"mirror/pause"'));
    return { props: { ...props, spec: props.kind === "Job" ? spec : { ...spec, storageClassName: "fast" } }, opts };
}

function assertNoLogin(): never {
    throw new Error("This program has no hosts.");
}
