import * as pulumi from "@pulumi/pulumi";
import { type Step, type StepName, steps } from "../../../components/pulumi/steps";
import { commandRunner } from "../../../components/ssh/commandRunner";
import { Host } from "../../../components/ssh/host";
import { SshAccess } from "../../../components/ssh/sshAccess";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { sshSecretsOf } from "../../../config/sshSecrets";

/**
 * Replaces index.ts. Every master of the configuration is a way to reach a host, and gets harmless steps of every kind:
 * one that installs the scripts, one with secrets, and one that runs when it is deleted. See probe.sh.
 */
const config = new pulumi.Config();
const plan = planCluster(config.requireObject<ClusterConfig>("cluster"));
const access = new SshAccess(plan, sshSecretsOf(config));
const given = config.get("given") ?? "";
const runner = plan.runner === "command" ? commandRunner(Promise.resolve(() => undefined)) : undefined;

const on = ["master"] as const;
const probes: Record<string, Step> = {
    probe: { on, create: "probe", update: "probe", deliversScripts: true },
    "probe-again": { on, create: "probe-again", update: "probe-again" },
    "probe-last": { on, delete: "probe-last" },
};
Object.assign(steps, probes);

for (const { name } of plan.masters) {
    const host = new Host(name, { cluster: "ways", access, runner });
    const files = [
        { path: "/root/probes/way", mode: "0600", content: name },
        { path: `/root/probes/${name}.given`, mode: "0600", content: `\n\\ ${given}\n\n  end` },
    ];
    const dependsOn = host.register("probe" as StepName, { files }, {});
    host.register("probe-again" as StepName, { files: pulumi.secret(files) }, { dependsOn });
    host.register("probe-last" as StepName, { files: pulumi.secret(files) }, { dependsOn });
}
