import * as pulumi from "@pulumi/pulumi";
import type { MaintenanceConfig } from "../../../config/schema/maintenance";
import type { DeliveredFile } from "../../hostFiles/delivery";
import { type MaintainedHost, maintenanceSettings } from "../../hostFiles/maintenanceSettings";
import type { ClusterContext } from "../../nodes/clusterContext";
import { ClusterNode } from "../../nodes/node";
import { inBatches } from "../../nodes/rollout";
import type { Host } from "../../ssh/host";
import type { HostStep } from "../../ssh/hostStep";
import { latestRound, type Progress, patchedIn } from "../maintenanceProgress";
import { maintenanceInWords } from "../plan/maintenanceInWords";
import { maintenanceOrder } from "../plan/maintenanceOrder";
import type { Run } from "../run";
import { createKeys } from "./createKeys";
import { installAddons } from "./installAddons";
import { allHosts } from "./prepareWorkers";

/** The component of a node, an etcd member or a load balancer. */
type HostComponent = pulumi.Resource & { host: Host; config: { name: string } };

interface Round extends Pick<ClusterContext, "plan" | "gates"> {
    maintenance: MaintenanceConfig;
}

/** Patches and reboots the hosts whenever `maintenance.generation` is raised. It waits for all that is above, which a reboot would cut off. */
export function patchHosts(run: Run): void {
    const { plan, gates, waits } = run.of(createKeys);
    const { maintenance } = plan;
    if (!maintenance) {
        return;
    }
    const args = { plan, gates, maintenance };
    const { recovery } = run.inputs;
    const recovered = recovery?.isPending ? recovery.facts.rounds : undefined;
    const progress = { reports: run.previous.reports, recovered };
    const others = [...run.resourcesSoFar(), ...run.of(installAddons).installed];
    const groups = maintenanceOrder(plan);
    const components = new Map<string, HostComponent>(
        allHosts(run).map((component) => [component.config.name, component]),
    );
    const all = groups.flatMap(({ hosts }) => hosts);
    announce(args, progress, run.cluster);
    const round = pulumi.output(latestRound(all, maintenance.generation, progress));
    let after = [...others, ...gates.beforeMaintenance(round, others)];
    for (const { hosts, size } of groups) {
        const turns = inBatches(
            hosts.map((config) => ({ config })),
            size,
            ({ config }, earlier) => {
                const component = components.get(config.name) as HostComponent;
                const before = earlier.length > 0 ? gates.behind(earlier) : after;
                return waits.around("maintenance", config.name, before, (dependsOn) =>
                    takeTurn(config, component, dependsOn, args),
                );
            },
        );
        after = gates.behind(turns.all.slice(-size));
    }
}

function announce({ plan, maintenance }: Round, progress: Progress, cluster: pulumi.Resource): void {
    const words = maintenanceInWords(plan, maintenance, progress);
    if (words) {
        pulumi.log.info(words.round, cluster);
        for (const warning of words.warnings) {
            pulumi.log.warn(warning, cluster);
        }
    }
}

/** Returns the step that ends the turn. */
function takeTurn(
    maintained: MaintainedHost,
    parent: HostComponent,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
    { plan, gates, maintenance }: Round,
): HostStep {
    const settings = [maintenanceSettings(maintained, maintenance, plan)];
    const files: pulumi.Input<DeliveredFile[]> =
        parent instanceof ClusterNode ? parent.withIdentity(settings) : settings;
    const inputs = { args: [maintenance.generation], files };
    const patched = parent.host.register("patch", inputs, { parent, dependsOn });
    const rebooting = parent.host.awaitedFor(maintenance.rebootTimeoutSeconds);
    const resumed = rebooting.register("resume", inputs, { parent, dependsOn: patched });
    if (parent instanceof ClusterNode) {
        gates.afterMaintenance(maintained.name, resumed.stdout.apply(patchedIn), resumed);
    }
    return resumed;
}
