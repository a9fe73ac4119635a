import { runInNewContext } from "node:vm";
import { Ajv2020 } from "ajv/dist/2020";
import { parse } from "yaml";
import { clusterConfig } from "../../config/schema/cluster";
import { jsonSchemaOf } from "../../config/schema/jsonSchema";
import { stackJsonSchema } from "../../config/schema/stack";
import { hostKey, smallCluster } from "./configs/examples";
import { codeIn, type Page } from "./docs";

/** Settings that a page shows. */
export interface Example {
    code: string;
    /** Why the schema refuses them. Undefined if it accepts them. */
    refusal?: string;
}

type Schema = Record<string, unknown>;

// The schemas also have patterns for the formats.
const ajv = new Ajv2020({ validateFormats: false, strict: false });

/** All examples of settings on a page: blocks of YAML, arguments of the component, and `name: value` in the text. */
export function examplesIn(page: Page): Example[] {
    return [...codeIn(page, "yaml").flatMap(ofBlock), ...codeIn(page, "ts").flatMap(ofProgram), ...inText(page)];
}

/** A block is a part of `kubeadm-ha:cluster`, unless its first line is a comment that names a file. */
function ofBlock(code: string): Example[] {
    const file = /^\s*# (\S+\.ya?ml)/.exec(code)?.[1];
    if (file === undefined) {
        return [{ code, refusal: refusalOf({ ...smallCluster(), ...parse(code) }) }];
    }
    if (!/^Pulumi\..+\.yaml$/.test(file)) {
        return [];
    }
    const stack = parse(code);
    const accepted = ajv.validate(stackJsonSchema(), stack);
    return [{ code, refusal: accepted ? refusalOf(stack.config["kubeadm-ha:cluster"]) : ajv.errorsText() }];
}

function ofProgram(program: string): Example[] {
    const machine = (name: string) => ({ name, host: "192.0.2.1", hostKey });
    return [...program.matchAll(/KubeadmCluster(?:\.create)?\("\w+", (\{[\s\S]*?\n *\})\);/g)].map(([, code]) => ({
        code,
        refusal: refusalOf(JSON.parse(runInNewContext(`JSON.stringify(${code})`, { machine }))),
    }));
}

/** The text does not say where a setting belongs, so any setting of that name may accept it. Other names are no settings. */
function inText({ text }: Page): Example[] {
    const prose = text.replaceAll(/```[\s\S]*?```/g, "");
    // A value is one word, a list or a mapping. Messages have several words.
    const spans = [...prose.matchAll(/`([a-zA-Z][\w.]*): ([^\s`]+|[[{][^`…]*)`/g)];
    return spans.flatMap(([code, path, written]) => {
        const [name, ...below] = path.split(".");
        const schemas = settingsByName().get(name);
        if (!schemas) {
            return [];
        }
        const value = below.reduceRight((inner, key) => ({ [key]: inner }), parse(written));
        return [
            { code, refusal: schemas.some((schema) => ajv.validate(schema, value)) ? undefined : ajv.errorsText() },
        ];
    });
}

function refusalOf(cluster: unknown): string | undefined {
    return clusterConfig.safeParse(cluster).error?.message;
}

let byName: Map<string, Schema[]> | undefined;

/** The schemas of all settings at any depth. They require no field, because the text shows only the one in question. */
function settingsByName(): Map<string, Schema[]> {
    if (!byName) {
        const found = new Map<string, Schema[]>();
        JSON.parse(JSON.stringify(jsonSchemaOf(clusterConfig)).replaceAll('"oneOf":', '"anyOf":'), (key, value) => {
            for (const [name, schema] of key === "properties" ? Object.entries<Schema>(value) : []) {
                found.set(name, [...(found.get(name) ?? []), schema]);
            }
            return key === "required" && Array.isArray(value) ? undefined : value;
        });
        byName = found;
    }
    return byName;
}
