import type { StackHosts } from "../check/stackHosts";
import { type Place, placesOf } from "../components/hostFiles/places";
import type { HostStateInputs } from "../components/nodes/hostStates";
import { resolved } from "../components/pulumi/resolved";
import { HostRunner } from "../components/ssh/hostRunner";
import { allScripts, lookWith } from "../components/ssh/hostScripts";
import { loginSeconds } from "../components/ssh/loginFailure";
import type { Connection } from "../components/ssh/sshClient";
import { asRoot, type Elevation, stdinFor } from "../components/ssh/sudo";
import { type HostAnswer, parseAnswer } from "./hostAnswer";

/** A script that looks at a host and changes nothing. */
export interface Question<Answer> {
    /** Path below hosts/. */
    script: string;
    /** The script and the files that it reads, below hosts/. */
    scripts: string[];
    parse(stdout: string): Answer;
}

/** A host of the configuration, with its answer or the reason why there is none. */
export type Asked<Answer> = Omit<Place, "settings"> & ({ answer: Answer } | { silent: string });
export type AskedHost = Asked<HostAnswer>;

type LookedAt = Pick<HostStateInputs, "name" | "settings" | "connection" | "elevation">;

/** Number of hosts that are asked at the same time. */
const lanes = 50;
/** A host that is up answers much sooner, also through a bastion. PAM's session and sudo can be as slow as a login. */
export const patience = { connect: 5, login: loginSeconds, command: loginSeconds + 15 };

/** Asks for the state of a host. */
export const state: Question<HostAnswer> = {
    script: "status/status.sh",
    scripts: [...allScripts().filter((path) => path.startsWith("lib/")), "status/nodes.template", "status/status.sh"],
    parse: parseAnswer,
};

/** Asks one host. @throws Error that says why it did not answer */
export async function askHost<Answer>(question: Question<Answer>, host: LookedAt, runner: HostRunner): Promise<Answer> {
    const elevation = (await resolved(host.elevation)) as Elevation;
    const look = lookWith(question.script, question.scripts, host.settings);
    const stdin = await resolved(stdinFor(await look.stdin, elevation));
    const connection = { ...((await resolved(host.connection)) as Connection), dialErrorLimit: 0 };
    return question.parse(await runner.run(connection, asRoot(look.command, elevation), stdin));
}

/** Asks all hosts over SSH. Hosts that do not answer are in the result, too. */
export async function askHosts<Answer>(
    question: Question<Answer>,
    { plan, access }: StackHosts,
): Promise<Asked<Answer>[]> {
    const runner = new HostRunner(patience);
    const ask = async ({ settings, ...place }: Place): Promise<Asked<Answer>> => {
        const { name } = place;
        const host = { name, settings, connection: access.connection(name), elevation: access.elevation(name) };
        try {
            return { ...place, answer: await askHost(question, host, runner) };
        } catch (error) {
            return { ...place, silent: (error as Error).message };
        }
    };
    const places = placesOf(plan);
    const asked: Asked<Answer>[] = [];
    const next = places.entries();
    const lane = async () => {
        for (const [index, place] of next) {
            asked[index] = await ask(place);
        }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
    await runner.close();
    return asked;
}
