import * as pulumi from "@pulumi/pulumi";
import { nameInUrn } from "./nameInUrn";
import { commandType, hostStepType } from "./pluginTypes";

/** Fields of each resource that the SDK does not declare. */
interface Named {
    __name: string;
    __aliases?: pulumi.Input<pulumi.URN>[];
    __parentResource?: pulumi.Resource;
}

/**
 * Makes the resources of a component follow it if the user renames it, or a component around it, with the option
 * `aliases`. The SDK does this only for children whose name begins with the name of their parent. Here, some names begin
 * only with that of the outermost component.
 */
export const followRename: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
    let ancestor = opts.parent as unknown as Named | undefined;
    while (ancestor && !(ancestor.__aliases?.length && name.startsWith(ancestor.__name))) {
        ancestor = ancestor.__parentResource as unknown as Named | undefined;
    }
    if (!ancestor?.__aliases) {
        return undefined;
    }
    const ending = name.slice(ancestor.__name.length);
    const aliases = ancestor.__aliases.map((urn) => ({
        name: pulumi.output(urn).apply((former) => nameInUrn(former) + ending),
    }));
    const former = type === hostStepType ? aliases.map((alias) => ({ ...alias, type: commandType })) : [];
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), ...aliases, ...former] } };
};
