import { type Failure, failedAtInWords, seemsToRun } from "../../components/ssh/failure";

/**
 * The reason and the advice with which a recovery refuses hosts that cannot be asked, but may run. Their etcd may have newer
 * data, and could continue as a second cluster.
 */
export function notLostInWords(hosts: [name: string, failure: Failure][]): [string, string] {
    const reasons = hosts.map(([name, { failed, failedAt }]) => `  ${name} ${failedAtInWords(failedAt)}: ${failed}`);
    return [
        ["These hosts cannot be asked, but do not count as lost:", ...reasons].join("\n"),
        "Correct that, or switch the host off if you do not need its data. Then run this again.",
    ];
}

/** @throws Error if one of these hosts seems to run */
export function refuseTroubled(hosts: [name: string, failure: Failure][]): void {
    const troubled = hosts.filter(([, { failedAt }]) => seemsToRun(failedAt));
    if (troubled.length > 0) {
        throw new Error([...notLostInWords(troubled), "Nothing was changed."].join("\n"));
    }
}
