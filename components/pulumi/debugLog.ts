import { type Interceptor, interceptMonitor } from "./monitor";
import { ownSdk, sdkCopies } from "./sdkCopies";

const leftOut = "(left out: it may hold secrets)";

/**
 * Keeps secrets out of the output of `--debug` and `-v`. Some versions of the SDK write the engine's answers to their debug
 * log. They contain the outputs of every resource and of the stack, private keys among them. Names, types and errors stay in
 * the log.
 */
export function keepSecretsOutOfDebugLog(): void {
    interceptMonitor(["registerResource", "readResource", "invoke", "call"], hideText);
}

/** The SDK's own messages about each resource. */
const routine = /^(Registering resource:|RegisterResource(Outputs)? RPC (prepared|finished):)/;

const quietened = new WeakSet<object>();

/**
 * The SDK sends the engine three debug messages for each resource, also without `--debug`, and each only after the answer to the last one.
 * A large program spends much of its time on that, and its own messages wait behind them.
 */
export function dropRoutineDebugMessages(): void {
    // What an import gives is read-only. Unless it is bundled, our copy is in the list as a module, too.
    for (const { log } of sdkCopies().filter((copy) => copy !== ownSdk)) {
        const debug = log?.debug;
        if (log && debug && !quietened.has(log)) {
            quietened.add(log);
            log.debug = (message, ...rest) => (routine.test(message) ? Promise.resolve() : debug(message, ...rest));
        }
    }
}

const hideText: Interceptor<unknown, object> = (request, answer, send) =>
    send(request, (error, response) => answer(error, response && Object.assign(response, { toString: () => leftOut })));
