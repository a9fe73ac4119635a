import type * as pulumi from "@pulumi/pulumi";
import { type DeliveredFile, listFile } from "../hostFiles/delivery";
import type { Machine } from "../machines/machine";
import type { Host } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";

/** The component of a node or an etcd member. */
type Member = pulumi.Resource & { host: Host; prepared: HostStep; config: { reset?: boolean } };

/**
 * Pulumi runs a join only once. So these steps fail if the host has lost what the join has made: with a new disk, or because
 * `reset: true` has wiped it.
 */
export function checkStillJoined(
    member: Member,
    join: "join" | "join-etcd",
    joined: HostStep,
    machine: Machine | undefined,
): void {
    const { host, prepared, config } = member;
    machine?.check(host, joined, member);
    if (config.reset) {
        // With its report, the check follows each run of `prepare`.
        const files = (report: string): DeliveredFile[] => [listFile("join-resource", [host.resourceOf(join), report])];
        host.register("check-join", { reported: { by: prepared, files } }, { parent: member, dependsOn: joined });
    }
}
