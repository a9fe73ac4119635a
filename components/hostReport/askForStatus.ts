import type { Place } from "../hostFiles/places";
import type { HostRunner } from "../ssh/hostRunner";
import type { Login } from "../ssh/runOnHosts";
import { type Asked, askHosts, type Question, state } from "./askHosts";
import type { HostAnswer } from "./hostAnswer";

/**
 * Asks all hosts for their state. The pod network takes most of the queries, and is the same on all masters. So the others
 * read it only if the first one cannot.
 * @param question one that asks for more than the state
 * @param runner of the first question to each host
 */
export async function askForStatus<Answer extends HostAnswer = HostAnswer>(
    places: Place[],
    loginOf: (name: string) => Login | undefined,
    question = state as Question<Answer>,
    runner?: HostRunner,
): Promise<Asked<Answer>[]> {
    const others = places.filter(({ role }) => role === "master").slice(1);
    const brief = (place: Place): Place =>
        others.includes(place) ? { ...place, settings: `${place.settings}ALONE='yes'\n` } : place;
    const asked = await askHosts(question, places.map(brief), loginOf, runner);
    if (asked.some((host) => "answer" in host && host.answer.facts["pod-network"] === "read")) {
        return asked;
    }
    const askAgain = async (host: Asked<Answer>, index: number): Promise<Asked<Answer>> => {
        const mayKnow = others.includes(places[index]) && "answer" in host && host.answer.nodes.length > 0;
        const [again] = mayKnow ? await askHosts(question, [places[index]], loginOf) : [host];
        return "answer" in again ? again : host;
    };
    return Promise.all(asked.map(askAgain));
}
