import { main, type Provider } from "@pulumi/pulumi/provider";
import { resetOptions } from "@pulumi/pulumi/runtime/settings";
import { version } from "../package.json";
import { hostStep } from "./hostStep";
import { cancelWaiting } from "./runOnHost";
import schema from "./schema.json";

/**
 * The Pulumi package kubeadm-ha. Most runs of the engine start it, so it loads little: not the SDK, which takes longer
 * than all the rest.
 */
const plugin: Provider = {
    version,
    schema: JSON.stringify(schema),
    ...hostStep,
    cancel: cancelWaiting,
    construct: (...args) =>
        (require("./constructCluster") as typeof import("./constructCluster")).constructCluster(...args),
};

/** A killed engine does not end its plugins. This one could then run a step at the same time as the next run. */
function endWithEngine(): void {
    const engine = process.ppid;
    setInterval(() => {
        if (process.ppid !== engine) {
            cancelWaiting();
            process.exit(1);
        }
    }, 500).unref();
}

endWithEngine();
const args = process.argv.slice(2);
// For messages beside a resource. The SDK itself sets the engine's address only to create components.
resetOptions("", "", -1, args.at(-1) ?? "", "", false, "");
main(plugin, args);
