/** Resource in the JSON of `pulumi stack export`, with the fields that are changed here. */
interface Resource {
    urn: string;
    id?: string;
    dependencies?: string[];
    propertyDependencies?: Record<string, string[] | null>;
    deletedWith?: string;
}

interface Deployment {
    deployment: { resources: Resource[] };
}

const nameOf = ({ urn }: Resource) => urn.split("::").at(-1) as string;

/** Removes the resources with matching names from a state, and all dependencies on them. */
export function withoutResources(exported: string, names: RegExp): string {
    const state = JSON.parse(exported) as Deployment;
    const { resources } = state.deployment;
    const kept = (urns: string[] | null | undefined) => urns?.filter((urn) => !names.test(urn));
    for (const resource of resources) {
        resource.dependencies = kept(resource.dependencies);
        for (const [property, urns] of Object.entries(resource.propertyDependencies ?? {})) {
            (resource.propertyDependencies as Record<string, unknown>)[property] = kept(urns) ?? null;
        }
        if (resource.deletedWith && names.test(resource.deletedWith)) {
            delete resource.deletedWith;
        }
    }
    state.deployment.resources = resources.filter((resource) => !resource.id || !names.test(nameOf(resource)));
    return JSON.stringify(state);
}
