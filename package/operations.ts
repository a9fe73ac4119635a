import type { Provider } from "@pulumi/pulumi/provider";
import { parseUrn } from "../components/pulumi/urn";

/** What the engine can do with resources of one type. */
export type Operations = Required<Pick<Provider, "check" | "diff" | "create" | "update" | "delete" | "read">>;

/** Combines the operations of several types of resources. @param types by type, as in a URN */
export function operationsOf(types: Record<string, Operations>): Operations {
    const of = (urn: string) => types[parseUrn(urn).type];
    return {
        check: (urn, state, inputs) => of(urn).check(urn, state, inputs),
        diff: (id, urn, state, inputs) => of(urn).diff(id, urn, state, inputs),
        create: (urn, inputs) => of(urn).create(urn, inputs),
        update: (id, urn, state, inputs) => of(urn).update(id, urn, state, inputs),
        delete: (id, urn, state) => of(urn).delete(id, urn, state),
        read: (id, urn, state) => of(urn).read(id, urn, state),
    };
}
