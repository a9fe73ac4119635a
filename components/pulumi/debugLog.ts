import log = require("@pulumi/pulumi/log");

import { sdkCopies } from "./sdkCopies";

type Log = Pick<typeof log, "debug">;

const guarded = new WeakSet<Log>();

/**
 * Keeps secrets out of the output of `--debug` and `-v`. Some versions of the SDK write the engine's answers to their debug
 * log. They contain the outputs of every resource and of the stack, private keys among them. Names, types and errors stay in
 * the log.
 */
export function keepSecretsOutOfDebugLog(): void {
    for (const [folder, copy] of sdkCopies<Log>("log/index.js", log)) {
        if (guarded.has(copy)) {
            continue;
        }
        guarded.add(copy);
        const original = copy.debug;
        const debug: Log["debug"] = (message, ...rest) => original(withoutOutputs(message), ...rest);
        // The SDK's own modules call it through the module's exports.
        if (typeof original !== "function" || !Reflect.set(copy, "debug", debug)) {
            log.warn(
                `The output of --debug may show private keys, because kubeadm-ha cannot filter the log of ${folder}. ` +
                    "Do not share that output, or install the version of @pulumi/pulumi that kubeadm-ha's package.json names.",
            );
        }
    }
}

/** Removes what follows "resp:" in "RegisterResource RPC finished: NAME; err: ERROR, resp: …". */
export function withoutOutputs(message: string): string {
    return message.replace(/\bresp: .*/s, "resp: (left out: it may hold secrets)");
}
