import type { z } from "zod";
import { isTree, type Tree } from "../defaults/merge";
import { kubernetesScalar } from "../files/kubernetesScalar";

/**
 * Returns a copy of kubelet's or kube-proxy's settings in which `yes`, `off` and the like are replaced where a boolean may
 * stand. Pulumi reads `strictARP: yes` in a stack file as text, but it is meant, and read by kubeadm, as true. Lists are left
 * alone, because they have text: the value of a taint.
 * @param fields types of the settings
 */
export function withBooleanWords(settings: Tree, fields: z.ZodType): Tree {
    const replaced = (tree: Tree, nested: (tree: Tree) => Tree): Tree =>
        Object.fromEntries(
            Object.entries(tree).map(([key, value]) => {
                if (isTree(value)) {
                    return [key, replaced(value, (below) => nested({ [key]: below }))];
                }
                const isMeant = isBooleanWord(value) && fields.safeParse(nested({ [key]: true })).success;
                return [key, isMeant ? kubernetesScalar(value) : value];
            }),
        );
    return replaced(settings, (tree) => tree);
}

/** "true" and "false" are text only if the user has quoted them. */
function isBooleanWord(value: unknown): value is string {
    return typeof value === "string" && typeof kubernetesScalar(value) === "boolean" && !/^(true|false)$/i.test(value);
}
