import type { Place } from "../hostFiles/places";
import type { Login } from "../ssh/runOnHosts";
import { type AskedHost, askHosts, state } from "./askHosts";

/**
 * Asks all hosts for their state. The pod network takes most of the queries, and is the same on all masters. So the others
 * read it only if the first one cannot.
 */
export async function askForStatus(
    places: Place[],
    loginOf: (name: string) => Login | undefined,
): Promise<AskedHost[]> {
    const others = places.filter(({ role }) => role === "master").slice(1);
    const brief = (place: Place): Place =>
        others.includes(place) ? { ...place, settings: `${place.settings}ALONE='yes'\n` } : place;
    const asked = await askHosts(state, places.map(brief), loginOf);
    if (asked.some((host) => "answer" in host && host.answer.facts["pod-network"] === "read")) {
        return asked;
    }
    const askAgain = async (host: AskedHost, index: number): Promise<AskedHost> => {
        const mayKnow = others.includes(places[index]) && "answer" in host && host.answer.nodes.length > 0;
        const [again] = mayKnow ? await askHosts(state, [places[index]], loginOf) : [host];
        return "answer" in again ? again : host;
    };
    return Promise.all(asked.map(askAgain));
}
