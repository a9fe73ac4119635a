import { placesOf } from "../../components/hostFiles/places";
import type { AskedHost } from "../../components/hostReport/askHosts";
import { statusOf } from "../../components/hostReport/clusterStatus";
import { parseAnswer } from "../../components/hostReport/hostAnswer";
import { problemsOf } from "../../components/hostReport/problems";
import type { FailedAt } from "../../components/ssh/failure";
import { symptomOf } from "../../components/ssh/symptom";
import { planCluster } from "../../config/clusterPlan";
import { smallCluster } from "./configs/examples";

type Silence = string | Error | { message: string; failedAt: FailedAt };

export const now = Date.parse("2027-01-01T00:00:00Z");
export const node = (name: string, taints = "", cordoned = "", ...conditions: string[]) =>
    [
        "node",
        name,
        "v1.37.2",
        cordoned,
        name[0] === "m" ? "node-role.kubernetes.io/control-plane=" : "",
        taints,
        "Ready",
        ...conditions,
    ].join("\t");
export const controlPlane = "node-role.kubernetes.io/control-plane:NoSchedule ";

export function answer(...lines: string[]) {
    return parseAnswer(lines.join("\n"));
}

/** @param answers by host name; a text or an error is the reason why there is no connection */
export function examined(answers: Record<string, ReturnType<typeof answer> | Silence>, changes = {}) {
    const plan = planCluster(smallCluster(changes));
    const asked = placesOf(plan).map(({ settings: _, ...place }): AskedHost => {
        const said = answers[place.name];
        const error = typeof said === "string" ? new Error(said) : said;
        const how = { failedAt: "failedAt" in error ? error.failedAt : ("connection" as const) };
        return "message" in error
            ? { ...place, silent: error.message, ...how, sshSymptom: symptomOf(error as Error) }
            : { ...place, answer: error };
    });
    const status = statusOf("prod", plan, asked, now);
    return [status, problemsOf(status, now)] as const;
}
