import * as pulumi from "@pulumi/pulumi";
import type { ResourceOutputs, StoredResource } from "../pulumi/state";
import { hasStoredDelete, withoutStoredDeletes } from "./4-deletes";

/** Lets the engine rewrite a cluster's state before the run. Only a state that needs it uses that experimental option of Pulumi. */
export class StateMigration {
    /** For the cluster's component. */
    readonly options: pulumi.ResourceOptions;
    private hasRun = false;

    /** @param withoutKeys only for a state that has the keys of files */
    constructor(state: ResourceOutputs, withoutKeys?: (resource: StoredResource) => StoredResource) {
        const migrate: pulumi.StateMigration = (args) => {
            this.hasRun = true;
            const result = withoutStoredDeletes(args);
            const resources = (result?.newState ?? args.oldState) as StoredResource[];
            return withoutKeys ? { newState: resources.map(withoutKeys) } : result;
        };
        const isNeeded = Object.entries(state).some(([urn, resource]) => hasStoredDelete({ urn, ...resource }));
        this.options = isNeeded || withoutKeys ? { stateMigrations: [migrate] } : {};
    }

    /** @throws RunError if the engine has left the migration out, as it does in a destroy. The stored deletes would run in a wrong order */
    requireDone({ needsMigration }: { needsMigration: boolean }): void {
        if (needsMigration && !this.hasRun) {
            throw new pulumi.RunError(
                "An earlier version of kubeadm-ha has written this stack's state, and only 'pulumi up' updates it. No host was changed. Run that first, or leave out --run-program. If you have moved the component, add an alias.",
            );
        }
    }
}
