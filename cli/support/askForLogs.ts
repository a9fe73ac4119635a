import { type Place, placesOf } from "../../components/hostFiles/places";
import { askForStatus } from "../../components/hostReport/askForStatus";
import { type Asked, type Question, state } from "../../components/hostReport/askHosts";
import { type HostAnswer, parseAnswer } from "../../components/hostReport/hostAnswer";
import { HostRunner } from "../../components/ssh/hostRunner";
import { reportTimeouts } from "../../components/ssh/timeouts";
import type { ClusterPlan } from "../../config/clusterPlan";
import type { ClusterHosts } from "../stack/clusterHosts";

/** Most bytes of logs and events, before compression. */
export const sizeLimits = { all: 10 * 2 ** 20, host: 2 ** 20 };

export interface AnswerWithLogs extends HostAnswer {
    /** With their secrets. */
    logs: [name: string, text: string][];
}

const question: Question<AnswerWithLogs> = {
    script: "status/support.sh",
    scripts: [...state.scripts, "status/support.sh"],
    report: /^(file|fact\tmembership)\t/m,
    parse: (stdout) => ({
        ...parseAnswer(stdout),
        logs: [...stdout.matchAll(/^file\t([\w-][\w.-]*)\t(.*)$/gm)].map(([, name, encoded]) => [
            name,
            Buffer.from(encoded, "base64").toString(),
        ]),
    }),
};

/** Divides the size limit among the hosts, by name. Workers are many and alike. A master sends the logs of its load balancer. */
export function sharesOf(plan: ClusterPlan): Record<string, number> {
    const onMasters = plan.loadBalancers.filter(({ master }) => master).map(({ name }) => name);
    const weightOf = ({ name, role }: Place): number => (onMasters.includes(name) ? 0 : role === "worker" ? 1 : 10);
    const places = placesOf(plan);
    const unit = Math.floor(sizeLimits.all / places.reduce((sum, place) => sum + weightOf(place), 0));
    return Object.fromEntries(places.map((place) => [place.name, Math.min(unit * weightOf(place), sizeLimits.host)]));
}

/** Asks each host for its status and its logs, in one login. */
export async function askForLogs(
    { plan, loginOf }: ClusterHosts,
    shares: Record<string, number>,
    say: (words: string) => void,
): Promise<Asked<AnswerWithLogs>[]> {
    const places = placesOf(plan).map((place) => ({
        ...place,
        settings: `${place.settings}LOG_BYTES='${shares[place.name]}'\n`,
    }));
    const runner = new CountingRunner(reportTimeouts);
    say(`Asks ${places.length} hosts for their status and logs`);
    const progress = setInterval(() => say(`${runner.ended} of ${places.length} hosts are done`), 3000);
    return askForStatus(places, loginOf, question, runner).finally(() => clearInterval(progress));
}

class CountingRunner extends HostRunner {
    ended = 0;

    override run(...args: Parameters<HostRunner["run"]>): Promise<string> {
        return super.run(...args).finally(() => this.ended++);
    }
}
