import { RunError } from "@pulumi/pulumi";

/** For `catch`: fails the run. @param what has not been done */
export function failedTo(what: string): (error: Error) => never {
    return ({ message }) => {
        throw new RunError(`The run could not ${what} (${message.trim()}). Fix that, then run 'pulumi up' again.`);
    };
}
