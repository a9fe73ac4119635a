/**
 * A module of Pulumi's SDK, from each copy that is loaded. If a project has another version of the SDK than ours, npm installs
 * both, and @pulumi/tls may use either.
 * @param path of the module in the SDK: "log/index.js"
 * @param ours that module as we import it. In a bundle, it is not a file.
 */
export function sdkCopies<Module>(path: string, ours: Module): [folder: string, copy: Module][] {
    const copies = Object.entries(require.cache ?? {}).flatMap(([file, loaded]): [string, Module][] =>
        loaded && file.replaceAll("\\", "/").endsWith(`@pulumi/pulumi/${path}`)
            ? [[file.slice(0, -path.length - 1), loaded.exports]]
            : [],
    );
    return [...copies, ["@pulumi/pulumi", ours]];
}
