import { clusterConfig, masterCount } from "../config/schema/cluster";
import { type JsonSchema, jsonSchemaOf } from "../config/schema/jsonSchema";
import type { secretSettings } from "../config/schema/stack";
import { version } from "../package.json";

/** Type of a property. Source: https://www.pulumi.com/docs/iac/guides/building-extending/packages/schema/ */
interface PropertyType {
    type?: string;
    $ref?: string;
    items?: PropertyType;
    additionalProperties?: PropertyType;
    oneOf?: PropertyType[];
}

interface Property extends PropertyType {
    description?: string;
    const?: unknown;
    default?: unknown;
    secret?: boolean;
}

interface NamedType {
    type: string;
    description?: string;
    properties?: Record<string, Property>;
    required?: string[];
    enum?: { name?: string; value: unknown }[];
}

const any: PropertyType = { $ref: "pulumi.json#/Any" };

/** Names of entries of a list that are not the list's name without its last letter. */
const entryNames: Record<string, string> = {
    masters: "node",
    loadBalancers: "namedLoadBalancer",
    oidc: "oidcIssuer",
    patches: "patch",
};
/** Names of types that several settings share, by the name that the first one would give them. */
const sharedNames: Record<string, string> = {
    KubeadmClusterConfigurationApiServerExtraEnv: "EnvironmentVariable",
    KubeadmClusterConfigurationApiServerExtraVolume: "Volume",
    KubeadmClusterConfigurationControllerManager: "ControlPlaneComponent",
    NamedLoadBalancerSsh: "HostSsh",
    NodeKubeadmJoinConfiguration: "InitOrJoinConfiguration",
    NodeKubeadmNodeRegistrationKubeletExtraArg: "Argument",
    NodeKubeadmPatch: "TextFile",
};

/** Secrets of the stack, which may be Outputs. */
const secrets: Record<Exclude<(typeof secretSettings)[number], "sudoPasswords">, string> = {
    sshPrivateKey: "Private key for SSH.",
    sshPrivateKeyPassword: "Passphrase of encrypted private keys.",
    sudoPassword: "Password that sudo asks users other than root for.",
    etcdClientKey: "Key for `etcd.certificateFile`.",
    s3SecretAccessKey: "Secret of `snapshots.s3.accessKeyId`.",
};

/** Returns the schema of the Pulumi package, which has the settings of a stack file as inputs. */
export function packageSchema() {
    const types = new NamedTypes();
    const settings = jsonSchemaOf(clusterConfig);
    const inputProperties: Record<string, Property> = {
        ...types.propertiesOf(settings),
        masterCount: {
            type: "integer",
            description: `Number of masters in use, from the start of the list. Default: all. Minimum: ${jsonSchemaOf(masterCount).minimum}.`,
        },
        ...Object.fromEntries(
            Object.entries(secrets).map(([name, description]) => [name, { type: "string", secret: true, description }]),
        ),
        sudoPasswords: {
            type: "object",
            additionalProperties: { type: "string" },
            secret: true,
            description: "Passwords for sudo by host name.",
        },
    };
    const outputs: Record<string, Property> = {
        endpoint: { type: "string", description: "host:port of the API servers." },
        kubeconfig: { type: "string", secret: true, description: "The administrator's kubeconfig." },
        backends: {
            type: "array",
            items: { type: "string" },
            description: "host:port of each master's API server: what a load balancer of your own must forward to.",
        },
        kubernetesVersion: { type: "string", description: "The newest Kubernetes version on the masters." },
    };
    return {
        name: "kubeadm-ha",
        version,
        displayName: "kubeadm-ha",
        description: "Highly available kubeadm clusters on your own machines.",
        license: "Apache-2.0",
        resources: {
            "kubeadm-ha:index:Cluster": {
                isComponent: true,
                description: "A highly available kubeadm cluster on hosts that are reached over SSH.",
                inputProperties,
                requiredInputs: settings.required,
                properties: {
                    ...outputs,
                    oidcKubeconfig: {
                        type: "string",
                        description:
                            "Kubeconfig for people who log in with kubelogin. It contains no secret. Only with `oidc`.",
                    },
                },
                required: Object.keys(outputs),
            },
        },
        types: types.all(),
    };
}

/** Objects and enums, which have a name in Pulumi's schema. */
class NamedTypes {
    private readonly types = new Map<string, NamedType>();

    all(): Record<string, NamedType> {
        return Object.fromEntries([...this.types].sort().map(([name, type]) => [`kubeadm-ha:index:${name}`, type]));
    }

    /** @param owner name of the type that has the properties; empty for the cluster */
    propertiesOf(schema: JsonSchema, owner = ""): Record<string, Property> {
        const accepted = Object.entries(schema.properties ?? {}).filter(([, { not }]) => !not);
        return Object.fromEntries(
            accepted.map(([key, value]) => {
                const { description, const: fixed } = value;
                const type = this.typeOf(value, owner, key);
                // SDKs cannot express the default of a union.
                const given = !type.oneOf && isPlainValue(value.default) ? { default: value.default } : {};
                return [
                    key,
                    {
                        ...type,
                        ...given,
                        ...(fixed !== undefined && { const: fixed }),
                        ...(description && { description }),
                    },
                ];
            }),
        );
    }

    private typeOf(schema: JsonSchema, owner: string, key: string): PropertyType {
        const variants = schema.oneOf ?? schema.anyOf;
        if (variants) {
            const types = variants.map((variant) => this.typeOf(variant, owner, nameOfVariant(variant, key)));
            const different = [...new Map(types.map((type) => [JSON.stringify(type), type])).values()];
            return different.length === 1 ? different[0] : { oneOf: different };
        }
        if (schema.enum) {
            return this.named(owner, key, { type: "string", enum: schema.enum.map(enumValue) });
        }
        if (schema.type === "array") {
            return {
                type: "array",
                items: this.typeOf(schema.items ?? {}, owner, singularOf(key)),
            };
        }
        if (schema.type === "object") {
            return this.objectType(schema, owner, key);
        }
        const type = schema.type ?? (schema.const === undefined ? undefined : typeof schema.const);
        return type ? { type } : any;
    }

    private objectType(schema: JsonSchema, owner: string, key: string): PropertyType {
        const others = schema.additionalProperties;
        if (schema.properties && others === false) {
            const name = nameOf(owner, key);
            const properties = this.propertiesOf(schema, name);
            return this.named(owner, key, { type: "object", properties, required: schema.required });
        }
        // A map, or an object of kubeadm's with more fields than the schema knows.
        const isMap = !schema.properties && typeof others === "object";
        const values = isMap ? this.typeOf(others, owner, singularOf(key)) : any;
        return { type: "object", additionalProperties: values };
    }

    /** Returns a reference. Equal types have one name, that of the first. */
    private named(owner: string, key: string, type: NamedType): PropertyType {
        const same = [...this.types].find(([, other]) => JSON.stringify(other) === JSON.stringify(type));
        const name = same?.[0] ?? nameOf(owner, key);
        if (!same && this.types.has(name)) {
            throw new Error(`two types have the name ${name}`);
        }
        this.types.set(name, type);
        return { $ref: `#/types/kubeadm-ha:index:${name}` };
    }
}

function nameOf(owner: string, key: string): string {
    const name = `${owner}${key[0].toUpperCase()}${key.slice(1)}`;
    return sharedNames[name] ?? name;
}

/** A variant is named after its fixed value: { topology: "external" } of etcd is ExternalEtcd. */
function nameOfVariant({ properties = {} }: JsonSchema, key: string): string {
    const fixed = Object.values(properties).find((property) => typeof property.const === "string");
    return fixed ? `${fixed.const}${key[0].toUpperCase()}${key.slice(1)}` : key;
}

function singularOf(key: string): string {
    return entryNames[key] ?? key.replace(/s$/, "");
}

/** An SDK derives the name from the value, which is impossible for an empty one. */
function enumValue(value: unknown): { name?: string; value: unknown } {
    return value === "" ? { name: "Unset", value } : { value };
}

function isPlainValue(value: unknown): boolean {
    return ["string", "number", "boolean"].includes(typeof value);
}
