import * as pulumi from "@pulumi/pulumi";
import type { AppliedConfig } from "../../components/cluster/clusterRecord";
import { addressDigest, hasMoved } from "../../components/machines/machineRecord";
import { withoutDroppedSettings } from "../../components/migrations/4-settings";
import type { Connection } from "../../components/ssh/connection";
import { shownHostKey } from "../../components/ssh/firstContact";
import type { Login } from "../../components/ssh/runOnHosts";
import { SshAccess } from "../../components/ssh/sshAccess";
import { type ClusterPlan, listedNames, planCluster } from "../../config/clusterPlan";
import { readStack } from "../../config/stackConfig";
import { rememberSecrets } from "../../config/validation/secrets";
import { type ClusterInState, hostsOf } from "./clusterInState";

/** The setting of this project's program. A stack without it has the user's own program. */
export const clusterKey = "kubeadm-ha:cluster";

/** The hosts of a cluster, and how to log in to them. */
export interface ClusterHosts {
    plan: ClusterPlan;
    /** Undefined for a host that is read from the state, but has no step there yet. */
    loginOf(name: string): Login | undefined;
}

/** Returns a stack's configuration, with the secrets apart. */
export function configOfStack(settings: Record<string, string>) {
    pulumi.runtime.setAllConfig(settings);
    const { masterCount, etcdClientKey, s3SecretAccessKey, ...rest } = readStack(new pulumi.Config("kubeadm-ha"));
    const { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, ...config } = rest;
    return { config, masterCount, secrets: { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords } };
}

/**
 * @param settings the configuration with secrets in plain text, by full names
 * @param clusters returns those in the state, which have the host keys that were trusted on first use
 * @throws ConfigError if the configuration is invalid
 */
export function hostsOfStack(settings: Record<string, string>, clusters = (): ClusterInState[] => []): ClusterHosts {
    const { config, masterCount, secrets } = configOfStack(settings);
    const plan = planCluster(config, masterCount);
    const access = new SshAccess(plan, secrets);
    if (plan.ssh.hostKeys === "firstUse") {
        const [cluster] = clusters();
        // Without a key, the login fails, and says why.
        access.firstUse.readFrom(
            async (owner, to) => trustedKey(cluster, owner, to) ?? shownHostKey(to, 0).catch(() => ""),
        );
    }
    return { plan, loginOf: (name) => access.login(name) };
}

/** As in `pulumi up`, the key of a mistyped address does not count for a host that is not set up yet. */
function trustedKey(cluster: ClusterInState | undefined, owner: string, to: Connection): string | undefined {
    const isPrepared = cluster !== undefined && hostsOf(cluster).some(({ name }) => name === owner);
    const host = { isPrepared, address: addressDigest(to), former: cluster?.machines?.[owner] };
    return hasMoved(host) ? undefined : cluster?.hostKeys?.[owner];
}

/** @throws Error if the state does not have the cluster's configuration */
export function hostsInState(cluster: ClusterInState): ClusterHosts {
    if (!cluster.applied) {
        throw new Error(
            `The state does not have the configuration of the cluster ${cluster.name}. Run 'pulumi up': it records it once the masters have joined.`,
        );
    }
    const planOf = ({ config, masterCount, secrets }: AppliedConfig): ClusterPlan => {
        rememberSecrets(secrets);
        return planCluster(withoutDroppedSettings(config), masterCount, cluster.name, "applied");
    };
    const applied = planOf(cluster.applied);
    const hosts = new Map(hostsOf(cluster).map((host) => [host.name, host]));
    return {
        plan: cluster.newestConfig ? withLeavingHosts(planOf(cluster.newestConfig), applied) : applied,
        loginOf: (name) => hosts.get(name),
    };
}

/** After a replacement has stopped, the cluster has the new hosts and the old ones. */
function withLeavingHosts(plan: ClusterPlan, former: ClusterPlan): ClusterPlan {
    const { masters, workers, etcdHosts, loadBalancers } = plan;
    const listed = listedNames(plan);
    const leaves = ({ name }: { name: string }): boolean => !listed.has(name);
    return {
        ...plan,
        masters: [...masters, ...former.masters.filter(leaves)],
        workers: [...workers, ...former.workers.filter(leaves)],
        etcdHosts: [...etcdHosts, ...former.etcdHosts.filter(leaves)],
        loadBalancers: [...loadBalancers, ...former.loadBalancers.filter(leaves)],
        pools: { ...former.pools, ...plan.pools },
    };
}
