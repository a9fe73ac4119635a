import { type Alias, isAlias, isMap, isScalar, isSeq, type ParsedNode, type Scalar, type YAMLMap } from "yaml";
import type { FileError } from "./fileError";
import { kubernetesScalar } from "./kubernetesScalar";
import { maxAliasBytes, maxDepth } from "./limits";
import { isTree } from "./tree";

/** How YAML is read. */
export interface Dialect {
    /**
     * Program whose reading is followed. To Kubernetes, `yes` is true, and a merge key overrides the keys above it
     * (go.yaml.in/yaml/v2 2.4.4, decode.go). To Pulumi, `yes` is text, and a mapping's own keys always win.
     */
    of: "kubernetes" | "pulumi";
    /** Whether the last of two equal keys counts. Default: they are refused. */
    allowsDuplicateKeys?: boolean;
}

export const tooDeep = `is nested more deeply than the limit of ${maxDepth} levels`;

/** Value, with the size and the depth that it has if its aliases are written out. */
interface Measured {
    value: unknown;
    bytes: number;
    depth: number;
}

/** Estimate for the indentation and punctuation of a value. */
const bytesOfValue = 8;

/**
 * Turns the parsed documents of one file into values. The library's toJS() has neither dialect's merge keys, looks
 * through all anchors for each alias, and limits the number of aliases instead of their size.
 */
export class YamlValues {
    /** An anchor has no value while its own node is read. */
    private readonly anchors = new Map<string, { measured?: Measured }>();
    private aliasBytes = 0;

    constructor(
        private readonly dialect: Dialect,
        private readonly fail: (offset: number, cause: string) => FileError,
    ) {}

    ofDocument(contents: ParsedNode | null): unknown {
        this.anchors.clear();
        return this.of(contents).value;
    }

    private of(node: ParsedNode | null): Measured {
        if (!node) {
            return { value: null, bytes: bytesOfValue, depth: 0 };
        }
        if (isAlias(node)) {
            return this.ofAlias(node);
        }
        const anchor: { measured?: Measured } = {};
        if (node.anchor) {
            this.anchors.set(node.anchor, anchor);
        }
        if (isMap(node)) {
            anchor.measured = this.ofMapping(node);
        } else if (isSeq(node)) {
            const items = node.items.map((item) => this.of(item));
            anchor.measured = around(
                items,
                items.map(({ value }) => value),
            );
        } else {
            anchor.measured = { value: this.ofScalar(node), bytes: bytesOfValue + node.source.length, depth: 0 };
        }
        if (anchor.measured.depth > maxDepth) {
            throw this.fail(node.range[0], tooDeep);
        }
        return anchor.measured;
    }

    private ofAlias({ source, range: [offset] }: Alias.Parsed): Measured {
        const anchor = this.anchors.get(source);
        if (!anchor?.measured) {
            const cause = anchor
                ? "has an alias inside the value that it stands for"
                : "has an alias without an anchor above it; put text that begins with * in quotes";
            throw this.fail(offset, cause);
        }
        this.aliasBytes += anchor.measured.bytes;
        if (this.aliasBytes > maxAliasBytes) {
            throw this.fail(offset, `has aliases that expand to more than the limit of ${maxAliasBytes / 2 ** 20} MiB`);
        }
        return anchor.measured;
    }

    private ofMapping({ items }: YAMLMap.Parsed): Measured {
        const entries = new Map<string, unknown>();
        const own = new Set<string>();
        const parts: Measured[] = [];
        for (const pair of items) {
            const [key, item] = [this.of(pair.key), this.of(pair.value)];
            const [offset] = pair.key.range;
            parts.push(key, item);
            if (isScalar(pair.key) && pair.key.type === "PLAIN" && pair.key.source === "<<") {
                for (const [name, value] of this.merged(item.value, offset)) {
                    if (this.dialect.of === "kubernetes" || !own.has(name)) {
                        entries.set(name, value);
                    }
                }
                continue;
            }
            if (typeof key.value === "object") {
                throw this.fail(offset, "has a key that is null, a mapping or a list; is it a template with {{ }}?");
            }
            const name = String(key.value);
            if (own.has(name) && !this.dialect.allowsDuplicateKeys) {
                throw this.fail(offset, `repeats the key ${JSON.stringify(name)}; remove one of the two`);
            }
            own.add(name);
            entries.set(name, item.value);
        }
        return around(parts, Object.fromEntries(entries));
    }

    /** Returns the entries that a merge key adds. Those of the first mapping come last, and so win. */
    private merged(value: unknown, offset: number): [string, unknown][] {
        return [value]
            .flat()
            .reverse()
            .flatMap((mapping) => {
                if (!isTree(mapping)) {
                    throw this.fail(offset, "has a merge key (<<) whose value is not a mapping or a list of mappings");
                }
                return Object.entries(mapping);
            });
    }

    private ofScalar({ value, source, type, tag, range: [offset] }: Scalar.Parsed): unknown {
        if (this.dialect.of === "pulumi") {
            return value;
        }
        if (tag === "tag:yaml.org,2002:binary") {
            return Buffer.from(source, "base64").toString();
        }
        const isTyped = tag ? /^tag:yaml\.org,2002:(bool|int|float|null)$/.test(tag) : type === "PLAIN";
        const meant = isTyped ? kubernetesScalar(source) : source;
        if (typeof meant === "number" && !Number.isFinite(meant)) {
            throw this.fail(offset, `has the number ${source}, which Kubernetes does not accept; put text in quotes`);
        }
        return meant;
    }
}

function around(parts: Measured[], value: unknown): Measured {
    return {
        value,
        bytes: parts.reduce((sum, { bytes }) => sum + bytes, bytesOfValue),
        depth: 1 + parts.reduce((deepest, { depth }) => Math.max(deepest, depth), 0),
    };
}
