/** The parts of urn:pulumi:STACK::PROJECT::OUTER-TYPE$TYPE::NAME */
export interface Urn {
    stack: string;
    /** Those of the resource's parents, outermost first, then its own. */
    types: string[];
    type: string;
    name: string;
}

export function parseUrn(urn: string): Urn {
    const [stack, , path = "", ...name] = urn.split("::");
    const types = path.split("$");
    return { stack: stack.slice("urn:pulumi:".length), types, type: types[types.length - 1], name: name.join("::") };
}
