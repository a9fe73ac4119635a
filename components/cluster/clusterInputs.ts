import type * as pulumi from "@pulumi/pulumi";
import { type ClusterPlan, planCluster } from "../../config/clusterPlan";
import type { Tree } from "../../config/files/tree";
import { type Protections, safeDefaults } from "../../config/safeDefaults";
import type { ClusterConfig } from "../../config/schema/cluster";
import type { SshSecrets } from "../../config/sshSecrets";
import { rememberedSecrets } from "../../config/validation/secrets";
import { addonValues } from "../addons/chartValues";
import { addonManifests, type LoadedManifest } from "../addons/loadManifest";
import { type NetworkManifest, networkManifest } from "../addons/networkManifest";
import { requireSecretAccessKey } from "../etcd/snapshotStore";
import { loggingRequests } from "../hostFiles/auditPolicy";
import { authenticating } from "../hostFiles/authentication";
import { refusingRevokedNodes } from "../hostFiles/revocation";
import { hasKeyOfFile, type KeyFilesOf, withoutKeys } from "../migrations/4-loginKeys";
import { StateMigration } from "../migrations/stateMigration";
import { requireEtcdClientKey } from "../pki/etcdClient";
import type { RecoveredValues } from "../pki/recovered";
import { commandType } from "../pulumi/pluginTypes";
import type { ResourceOutputs, StoredResource } from "../pulumi/state";
import { stateAtOnce } from "../pulumi/stateAtOnce";
import { forCommand } from "../ssh/connection";
import { unknownText } from "../ssh/projectFiles";
import { SshAccess } from "../ssh/sshAccess";
import { findPrevious, pastOf } from "./clusterPast";
import type { AppliedConfig } from "./clusterRecord";
import type { PreviousCluster } from "./previousCluster";
import { Recovery } from "./recovery";
import { asRehearsal, type Restore, restoreOf } from "./restore";
import { chooseRunner, type Runner } from "./runnerChoice";

export interface KubeadmClusterArgs extends ClusterConfig, SshSecrets {
    /** Key of the client certificate for a user-provided etcd (`etcd.topology: existing`), a secret: PEM. */
    etcdClientKey?: pulumi.Input<string>;
    /** Secret of `snapshots.s3.accessKeyId`. */
    s3SecretAccessKey?: pulumi.Input<string>;
    /** Number of masters in use, from the start of the list. Default: all. */
    masterCount?: number;
    /** Resources that a host needs, such as its machine, by the host's name. `KubeadmCluster.create` finds them itself. */
    machines?: Record<string, pulumi.Resource[]>;
    /** Those of `machines` that stand for the host's machine, unlike a bastion. Only `KubeadmCluster.create` sets it. Default: all. */
    ownMachines?: Record<string, pulumi.Resource[]>;
    /** What `recover --state` has written to the state. `KubeadmCluster.create` reads it itself. */
    recovered?: RecoveredValues;
    /** Paths of the settings that this preview does not know. Only `KubeadmCluster.create` sets it. */
    unknown?: string[];
}

/** A cluster's arguments after their checks, with the files that they name, and its state. */
export interface ClusterInputs extends Pick<KubeadmClusterArgs, "unknown" | "etcdClientKey" | "s3SecretAccessKey"> {
    name: string;
    plan: ClusterPlan;
    /** What the plan has although the configuration does not. */
    defaults: Protections;
    applied: AppliedConfig;
    runner: Runner;
    access: SshAccess;
    /** Resources that each host comes from, by its name. */
    sources: Map<string, pulumi.Resource[]>;
    /** Those of them that stand for its machine. */
    ownSources: Map<string, pulumi.Resource[]>;
    recovery?: Recovery;
    restore?: Restore;
    /** Of the whole stack, as the last run has left it. */
    state: ResourceOutputs;
    previous: PreviousCluster;
    migration: StateMigration;
    /** That of the pod network, if it has one. */
    manifest?: NetworkManifest;
    /** Those of `addons`, by name. */
    manifests: Map<string, LoadedManifest>;
    /** Those of the charts in `addons`, by name. */
    values: Map<string, Tree>;
    warnings: string[];
}

/**
 * The inputs of the cluster's component, which tell `check-plan` what no step shows. Only a preview has any, so the state
 * has none. The value is unknown, because a saved plan then allows a run without it.
 */
export function factsForPlan({ access }: ClusterInputs): pulumi.Inputs {
    return access.lacksFiles ? { missingLogin: unknownText } : {};
}

/** Registers nothing. @throws ConfigError, or RunError if the state cannot be read */
export function readInputs(name: string, args: KubeadmClusterArgs, opts?: pulumi.ResourceOptions): ClusterInputs {
    const { masterCount, machines, ownMachines, unknown, recovered, etcdClientKey, s3SecretAccessKey, ...rest } = args;
    const { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, ...config } = rest;
    const recovery = recovered && new Recovery(name, recovered);
    const configured = planCluster(config, masterCount, name);
    const state = stateAtOnce();
    const previous = findPrevious(state, name, configured, opts?.aliases);
    const defaults = safeDefaults(config, () => pastOf(configured, previous, state, recovery));
    const planned = loggingRequests(authenticating(refusingRevokedNodes({ ...configured, ...defaults })));
    const restore = restoreOf(previous, planned);
    const plan = asRehearsal(recovery?.withRouterId(planned) ?? planned, restore);
    recovery?.refuseNewEtcdMembers(plan);
    requireEtcdClientKey(plan, etcdClientKey);
    requireSecretAccessKey(planned, s3SecretAccessKey);
    const runner = chooseRunner(plan, previous.steps);
    const secrets = { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords };
    const access = new SshAccess(plan, secrets, machines, runner.name);
    const applied: AppliedConfig = {
        config: { ...config, ...defaults },
        masterCount,
        secrets: [...rememberedSecrets()],
    };
    const filesOf: KeyFilesOf = (stored) => access.keyFilesAt(stored);
    const records = [...previous.records.values()];
    const hasKeys = hasKeyOfFile(records, previous.applied?.config ?? config, filesOf, sshPrivateKey !== undefined);
    // The run compares its logins with those that the migration leaves.
    const migrated = hasKeys
        ? Object.fromEntries(Object.entries(state).map(([urn, one = {}]) => [urn, withoutKeys(one, filesOf)]))
        : state;
    const former = hasKeys ? findPrevious(migrated, name, configured, opts?.aliases) : previous;
    const migrate = (one: StoredResource): StoredResource =>
        withoutKeys(one, filesOf, one.type === commandType ? forCommand : undefined);
    return {
        name,
        plan,
        defaults,
        applied,
        runner,
        access,
        sources: new Map(Object.entries(machines ?? {})),
        ownSources: new Map(Object.entries({ ...machines, ...ownMachines })),
        unknown,
        recovery,
        restore,
        state: migrated,
        previous: recovery?.complete(former) ?? former,
        migration: new StateMigration(state, hasKeys ? migrate : undefined),
        etcdClientKey,
        s3SecretAccessKey,
        manifest: networkManifest(plan, name),
        manifests: addonManifests(plan, name),
        values: addonValues(plan, name),
        warnings: [...plan.warnings, ...runner.warnings],
    };
}
