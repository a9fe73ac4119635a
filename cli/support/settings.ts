import { withoutDroppedSettings } from "../../components/migrations/4-settings";
import { type EffectiveSetting, effectiveConfig } from "../../config/effectiveConfig";
import { secretSettings } from "../../config/schema/stack";
import { rememberedSecrets } from "../../config/validation/secrets";
import { mask, secretName } from "../maskedDiff";
import { type ClusterHosts, clusterKey, configOfStack, hostsInState } from "../stack/clusterHosts";
import { type ClusterInState, hostsOf } from "../stack/clusterInState";
import { onlyCluster, type Stack } from "../stack/stack";
import { alsoMask } from "./maskedLog";

/** These settings take any text, and the user may not have marked a secret in them. */
const freeText = /(^|\.)(values|cniValues|cniEnv|files|extraEnvs|headers?)\b/;
const namedLikeSecret = new RegExp(secretName.source, "i");

/**
 * Reads the hosts and the effective settings from where `status` does: the stack file, or else the state. From then on, all
 * secrets that are known there are masked.
 */
export async function readSettings(
    stack: Stack,
    name: string | undefined,
    say: (words: string) => void,
): Promise<{ hosts: ClusterHosts; settings: EffectiveSetting[] }> {
    const ofStack = stack.settings();
    const marked = rememberedSecrets().map(({ value }) => value);
    const inState = clusterKey in ofStack && name === undefined ? undefined : onlyCluster(await stack.clusters(say));
    const hosts = inState ? hostsInState(inState) : stack.hosts();
    const { config, masterCount } = inState?.applied ?? configOfStack(ofStack);
    // An applied configuration has the defaults that depend on the outputs already.
    const outputs = inState ? { endpoint: hosts.plan.endpoint } : stack.outputs();
    const all = effectiveConfig(withoutDroppedSettings(config), outputs, masterCount, inState && "applied");
    const named = all.filter(({ path }) => namedLikeSecret.test(path)).map(({ value }) => value);
    const given = secretSettings.map((key) => {
        const text = ofStack[`kubeadm-ha:${key}`];
        return text && key === "sudoPasswords" ? JSON.parse(text) : text;
    });
    alsoMask(textsIn([marked, named, given, inState && secretsOf(inState)]));
    const isHidden = ({ path, value }: EffectiveSetting): boolean => freeText.test(path) && textsIn(value).length > 0;
    return { hosts, settings: all.map((setting) => (isHidden(setting) ? { ...setting, value: mask } : setting)) };
}

/** Private keys are told by their form. */
function secretsOf(cluster: ClusterInState): unknown[] {
    const ofLogins = hostsOf(cluster).map(({ connection, elevation }) => [
        connection.privateKeyPassword,
        "password" in elevation && elevation.password,
    ]);
    return [cluster.bucket?.secretAccessKey, ofLogins];
}

function textsIn(value: unknown): string[] {
    return typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(textsIn);
}
