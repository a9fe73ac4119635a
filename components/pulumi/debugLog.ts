import { type Interceptor, interceptMonitor } from "./monitor";

const leftOut = "(left out: it may hold secrets)";

/**
 * Keeps secrets out of the output of `--debug` and `-v`. Some versions of the SDK write the engine's answers to their debug
 * log. They contain the outputs of every resource and of the stack, private keys among them. Names, types and errors stay in
 * the log.
 */
export function keepSecretsOutOfDebugLog(): void {
    interceptMonitor(["registerResource", "readResource", "invoke", "call"], hideText);
}

const hideText: Interceptor<unknown, object> = (request, answer, send) =>
    send(request, (error, response) => answer(error, response && Object.assign(response, { toString: () => leftOut })));
