import type { z } from "zod";
import { withProfile } from "../defaults/cisProfile";
import { type ClusterConfig, type CompleteClusterConfig, clusterConfig } from "../schema/cluster";
import { type JsonSchema, jsonSchemaOf } from "../schema/jsonSchema";
import { addonMistakes } from "./addons";
import { adoptionMistakes } from "./adoption";
import { anonymousMistakes } from "./anonymousRequests";
import { auditMistakes } from "./audit";
import type { Mistake } from "./configError";
import { countMistakes, masterMistakes } from "./counts";
import { dualStackMistakes } from "./dualStack";
import { encryptionMistakes } from "./encryption";
import { endpointMistakes } from "./endpoint";
import { etcdMistakes } from "./etcd";
import { externalCaMistakes } from "./externalCa";
import { fileMistakes } from "./files";
import { forwardMistakes } from "./forward";
import { hostMistakes } from "./hosts";
import { initMistakes } from "./initHost";
import { sayIssue } from "./issueMessages";
import { versionMistakes } from "./kubernetesVersion";
import { laterSettings } from "./laterSettings";
import { loadBalancerMistakes } from "./loadBalancers";
import { networkMistakes } from "./networks";
import { oidcMistakes } from "./oidc";
import { outputMistakes } from "./outputs";
import { packageMistakes } from "./packages";
import { patchMistakes } from "./patches";
import { showsStandIn, withStandIns } from "./placeholders";
import { poolMistakes, withSshOfPools } from "./pools";
import { withoutQuotes, withoutQuotesInComponents } from "./quotedValues";
import { registryCaMistakes } from "./registryCas";
import { rejectedValues } from "./rejectedValues";
import { removedSettings } from "./removedSettings";
import { withoutRepeats } from "./repeatedValues";
import { ownedMistakes } from "./reservedArguments";
import { revokedMistakes } from "./revoked";
import { schemaMistakes } from "./schemaIssues";
import { servingMistakes } from "./servingCertificates";
import { pathsAtOrAbove, sayPath } from "./settingPath";
import { type SshRoutes, withSshConfig } from "./sshConfig";
import { taintMistakes } from "./taints";
import { userMistakes } from "./users";

const root = "cluster";

/** Configuration with all defaults and, as `given`, without them; or all its mistakes. */
export type Checked =
    { config: CompleteClusterConfig; given: ClusterConfig; sshRoutes?: SshRoutes } | { mistakes: Mistake[] };

/** A cluster runs with an applied configuration, even if a later release has stricter rules. So only the schema counts for it. */
export type Origin = "written" | "applied";

/** Checks each setting with the schema, then compares settings with each other. */
export function check(written: unknown, count: number | undefined, origin: Origin = "written"): Checked {
    const resolved = withSshConfig(written);
    if ("mistakes" in resolved) {
        return resolved;
    }
    const { sshRoutes } = resolved;
    const { input, parsed } = parse(resolved.input);
    const ofCount = countMistakes(count);
    const possible = ofCount.length > 0 ? undefined : count;
    if (parsed.success) {
        const config = completed(parsed.data);
        const mistakes = origin === "applied" ? [] : [...ofCount, ...comparisons(config, possible)];
        const withAliases = sshRoutes ? withoutQuotes(written, jsonSchema()) : input;
        const given = { ...(withAliases as ClusterConfig), kubernetesVersion: config.kubernetesVersion };
        return mistakes.length > 0 ? { mistakes } : { config, given, ...(sshRoutes && { sshRoutes }) };
    }
    const told = schemaMistakes(parsed.error.issues, root, input, jsonSchema());
    const unsure = new Set(told.map(({ path, meant }) => meant ?? path));
    const repaired = withStandIns(input, (path) => unsure.add(sayPath(root, path)));
    const found = repaired ? comparisons(completed(repaired), possible) : [];
    const certain = found.filter((mistake) => !followsFrom(mistake, unsure) && !showsStandIn(mistake));
    return { mistakes: [...told, ...ofCount, ...certain] };
}

function completed(config: CompleteClusterConfig): CompleteClusterConfig {
    return withSshOfPools(withProfile(withoutQuotesInComponents(config)));
}

function parse(written: unknown): { input: unknown; parsed: z.ZodSafeParseResult<CompleteClusterConfig> } {
    const attempt = (input: unknown) => ({
        input,
        parsed: clusterConfig.safeParse(input, { error: sayIssue, reportInput: true }),
    });
    const first = attempt(written);
    return first.parsed.success ? first : attempt(withoutRepeats(withoutQuotes(written, jsonSchema())));
}

let known: JsonSchema | undefined;

/** Returns the JSON Schema, created on first use: a valid configuration does not need it. */
function jsonSchema(): JsonSchema {
    known ??= jsonSchemaOf(clusterConfig);
    return known;
}

function comparisons(config: CompleteClusterConfig, count: number | undefined): Mistake[] {
    const outputs = outputMistakes(config);
    return [
        ...masterMistakes(config, count),
        ...hostMistakes(config),
        ...poolMistakes(config),
        ...taintMistakes(config),
        ...networkMistakes(config),
        ...dualStackMistakes(config),
        ...endpointMistakes(config),
        ...loadBalancerMistakes(config),
        ...forwardMistakes(config),
        ...initMistakes(config),
        ...versionMistakes(config),
        ...packageMistakes(config),
        ...ownedMistakes(config),
        ...removedSettings(config),
        ...laterSettings(config),
        ...(outputs.length > 0 ? outputs : rejectedValues(config)),
        ...etcdMistakes(config),
        ...fileMistakes(config),
        ...registryCaMistakes(config),
        ...addonMistakes(config),
        ...patchMistakes(config),
        ...adoptionMistakes(config),
        ...revokedMistakes(config),
        ...anonymousMistakes(config),
        ...oidcMistakes(config),
        ...userMistakes(config),
        ...servingMistakes(config),
        ...externalCaMistakes(config),
        ...encryptionMistakes(config),
        ...auditMistakes(config),
    ];
}

/** Checks whether a mistake may only be a consequence of other invalid settings. */
function followsFrom({ path, comparedWith = [] }: Mistake, unsure: Set<string>): boolean {
    return [path, ...comparedWith].flatMap(pathsAtOrAbove).some((one) => unsure.has(one));
}
