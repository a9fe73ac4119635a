/** The JSON of a command is a public interface, and these are not part of it. */
const internalFields = ["remediedBy", "causingFiles", "sshSymptom"];

/** What `--json` prints of a report on the hosts or the pod network. */
export function publicJson(report: object): string {
    return JSON.stringify(report, (key, value) => (internalFields.includes(key) ? undefined : value), 2);
}
