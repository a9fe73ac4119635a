import * as pulumi from "@pulumi/pulumi";
import * as runtimeConfig from "@pulumi/pulumi/runtime/config";
import { closest } from "fastest-levenshtein";
import { possibleSecrets, secretsInStackFile } from "./clusterSecrets";
import type { ClusterConfig } from "./schema/cluster";
import { stackSettings } from "./schema/stack";
import { type SshSecrets, sshSecretsOf } from "./sshSecrets";
import { ConfigError, type Mistake } from "./validation/configError";
import { rememberSecrets } from "./validation/secrets";
import { check } from "./validation/validate";
import { withWorkersOf } from "./workersFile";

/** The SDK does not declare it. Its public functions do not tell whether a setting has a secret. */
const { isConfigSecret } = runtimeConfig as unknown as { isConfigSecret(key: string): boolean };

/** Configuration of a stack. */
export interface StackConfig extends ClusterConfig, SshSecrets {
    masterCount?: number;
    etcdClientKey?: pulumi.Output<string>;
    s3SecretAccessKey?: pulumi.Output<string>;
}

/**
 * Reads and checks a stack's configuration.
 * @throws ConfigError with all mistakes
 */
export function readStack(config = new pulumi.Config()): StackConfig {
    const listed = withWorkersOf(config.get("workersFile"), clusterOf(config));
    const { cluster } = listed;
    const count = config.get("masterCount");
    const mistakes = [
        ...unknownSettings(config.name),
        ...countMistakes(count),
        ...absence(cluster, config.name),
        ...listed.mistakes,
    ];
    const masterCount = count === undefined ? undefined : Number(count);
    const checked = cluster && check(cluster, Number.isNaN(masterCount) ? undefined : masterCount);
    if (!checked || "mistakes" in checked || mistakes.length > 0) {
        throw new ConfigError([
            ...mistakes,
            ...(checked && "mistakes" in checked ? checked.mistakes.map(listed.located) : []),
        ]);
    }
    const secrets = Object.fromEntries(
        ["etcdClientKey", "s3SecretAccessKey"].map((name) => [name, config.getSecret(name)]),
    );
    return { ...checked.given, masterCount, ...secrets, ...sshSecretsOf(config) };
}

/** Returns the setting `cluster` in plain text, and remembers its secrets. */
function clusterOf(config: pulumi.Config): ClusterConfig | undefined {
    const key = `${config.name}:cluster`;
    const cluster = config.getObject<ClusterConfig>("cluster");
    if (isConfigSecret(key)) {
        const inFile = secretsInStackFile(pulumi.getStack(), key, cluster);
        rememberSecrets(inFile?.length ? inFile : possibleSecrets(cluster));
    }
    return cluster;
}

/** Finds unknown settings. Pulumi accepts any name, so a misspelt setting would have no effect and cause no error. */
function unknownSettings(project: string): Mistake[] {
    return Object.keys(pulumi.runtime.allConfig())
        .filter((key) => key.startsWith(`${project}:`) && !stackSettings.includes(key.slice(project.length + 1)))
        .map((key) => ({
            path: key,
            words: `is not a known setting; did you mean ${project}:${closest(key.slice(project.length + 1), stackSettings)}? ('pulumi config rm ${key}' removes it)`,
        }));
}

function countMistakes(count: string | undefined): Mistake[] {
    return count === undefined || /^-?\d+(\.\d+)?$/.test(count)
        ? []
        : [{ path: "masterCount", words: `"${count}" is a string, but must be a whole number`, example: "3" }];
}

function absence(cluster: unknown, project: string): Mistake[] {
    const words = `is missing; describe the cluster in the stack's file, under config, as ${project}:cluster`;
    return cluster ? [] : [{ path: "cluster", words }];
}
