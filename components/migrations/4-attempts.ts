// Until 0.6.0, each step of `runner: command` had a Stash for its attempt. The first run deletes it, unless its host is paused.

import { revealed } from "../pulumi/markedSecrets";
import { attemptSuffix } from "../pulumi/resourceNames";
import type { Attempt } from "../state/hostRecord";

/** Returns the attempts by the names of their steps. @param inputs those of a cluster's Stashes, by their names */
export function formerAttempts(inputs: [name: string, input: unknown][]): [string, Attempt][] {
    return inputs
        .filter(([name]) => name.endsWith(attemptSuffix))
        .map(([name, input]): [string, Attempt] => [name.slice(0, -attemptSuffix.length), revealed(input) as Attempt])
        .filter(([, attempt]) => typeof attempt?.number === "number"); // that of a chart has none
}
