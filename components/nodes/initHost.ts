import * as pulumi from "@pulumi/pulumi";
import type { DeliveredFile } from "../hostFiles/delivery";
import { shellSettings } from "../hostFiles/hostSettings";
import type { ClusterStepName } from "../pulumi/steps";
import type { Host, StepInputs } from "../ssh/host";
import type { HostStep } from "../ssh/hostStep";
import { byName } from "./byName";

export interface InitHostArgs {
    /** The setting that chooses the host explicitly, as a path in the cluster's configuration: "initMaster". */
    setting: string;
    /** Its value; undefined if it is not set. */
    chosen?: string;
    /** The host to record if the state has no record yet. */
    first: string;
}

/** A host that can initialize the cluster, or its etcd. */
export interface InitCandidate {
    readonly host: Host;
    readonly config: { name: string };
}

/**
 * The host that initializes the cluster, or its etcd. The state records it before anything runs on the host. So an
 * interrupted `pulumi up` continues on that host or not at all, even if the list of hosts has changed.
 * The record is a Stash, which the engine stores itself: it has no plugin and no command. Source:
 * https://www.pulumi.com/docs/iac/concepts/stash/
 */
export class InitHost {
    private readonly recorded: pulumi.Output<string>;

    /** @param resource name of the record */
    constructor(
        resource: string,
        private readonly args: InitHostArgs,
        opts: pulumi.CustomResourceOptions,
    ) {
        const { chosen, first } = args;
        const keep = chosen === undefined ? { ignoreChanges: ["input"] } : { replaceOnChanges: ["input"] };
        const record = new pulumi.Stash(resource, { input: chosen ?? first }, { ...opts, ...keep });
        this.recorded = record.output.apply(String);
    }

    /** Reads a value from the recorded host or, if that is not in use any more, from the first host by name. */
    of<C extends InitCandidate, Value>(candidates: C[], read: (candidate: C) => Value): pulumi.Output<Value> {
        return this.recorded.apply((name) =>
            read(candidates.find(({ config }) => config.name === name) ?? byName(candidates)[0]),
        ) as pulumi.Output<Value>;
    }

    /** File by which a step knows whether it runs on the recorded host (hosts/lib/node/existing-cluster.sh). */
    get settings(): pulumi.Output<DeliveredFile> {
        return this.recorded.apply((name) => ({
            path: "/run/kubeadm-ha/init.conf",
            mode: "0644",
            content: shellSettings({ INIT_HOST: name, INIT_SETTING: this.args.setting }),
        }));
    }

    /** Runs a step once, on the recorded host. */
    stepOnce<C extends InitCandidate>(
        step: ClusterStepName,
        candidates: C[],
        inputs: (candidate: C) => StepInputs,
        opts: pulumi.CustomResourceOptions,
    ): HostStep {
        const args = this.of(candidates, (one) => one.host.argsOf(step, inputs(one)));
        const [{ host }] = candidates;
        return host.runner(
            host.resourceOf(step),
            {
                create: args.apply(({ create }) => pulumi.output(create)),
                stdin: args.apply(({ stdin = "" }) => pulumi.output(stdin)),
                connection: args.apply(({ connection }) => pulumi.output(connection)),
            },
            opts,
        );
    }
}
