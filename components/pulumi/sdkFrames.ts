/**
 * Corrects the SDK's paths in stack traces. Its source maps lack a folder: "node_modules/@pulumi/resource.ts". The SDK formats
 * every error that ends a program with colors, and on such a path Node.js loops until its string is too long, which takes
 * many seconds and much memory. Source: Node.js 22.24, lib/internal/util/inspect.js, markNodeModules
 */
export function correctSdkFrames(): void {
    const prepare = Error.prepareStackTrace;
    // Without it, nothing applies source maps.
    if (prepare) {
        Error.prepareStackTrace = (error, frames) => {
            const trace = prepare(error, frames);
            return typeof trace === "string"
                ? trace.replace(/(node_modules([/\\])@pulumi\2)(?=\w+\.ts:)/g, "$1pulumi$2")
                : trace;
        };
    }
}
