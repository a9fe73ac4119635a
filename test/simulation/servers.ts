import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { apiServerPort, virtualIp } from "./controlPlane";
import { reportOf } from "./hostReports";
import { loadBalancerSteps } from "./loadBalancerSteps";
import { type Machine, simulationUrl } from "./machine";
import { nodeSteps } from "./nodeSteps";
import { Step, StepFailure, type World } from "./step";

const bodies = { ...nodeSteps, ...loadBalancerSteps };
const withoutEffect = "refuse-deletion follow-addons encrypt-again snapshot rehearse-rollback".split(" ");
const quoted = (words: string) => `'${words.replaceAll("'", "'\\''")}'`;

/** Answers stepBody.sh and program.js, and forwards the endpoint. An error of the simulation itself ends the process. */
export class Servers {
    /** The answers that are not complete. */
    readonly open = new Set<Promise<unknown>>();

    constructor(private readonly world: World & { wait(): Promise<void>; afterBoot(machine: Machine): void }) {}

    async listen() {
        const { port, hostname } = new URL(simulationUrl);
        const requests = createHttpServer(async (request, response) => {
            const stdin = await text(request).catch(() => undefined);
            const words = String(request.headers.words).trim().split(" ");
            const answer = stdin === undefined ? Promise.resolve([500]) : this.answer(request.url, words, stdin);
            this.open.add(answer);
            const [status, body] = await answer;
            this.open.delete(answer);
            response.writeHead(status, { connection: "close" }).end(body);
        });
        const endpoint = createServer(async (client) => {
            client.on("error", () => {});
            const isLetIn = await this.world.moment("the API server is asked").then(
                () => true,
                failure(() => false),
            );
            if (!isLetIn || !this.world.cluster.serves()) {
                return client.resume().end("HTTP/1.1 503 \r\n\r\n"); // after a reset, clients would try again for ten seconds
            }
            const server = connect(apiServerPort, "127.0.0.1").on("error", () => client.destroy());
            client
                .on("close", () => server.destroy())
                .pipe(server)
                .pipe(client);
        });
        await Promise.all([
            once(requests.listen(Number(port), hostname), "listening"),
            once(endpoint.listen(6443, virtualIp), "listening"),
        ]);
    }

    private async answer(path: string, words: string[], stdin: string) {
        if (path === "/step") {
            return [200, await this.runStep(words, stdin)];
        }
        if (path === "/status") {
            return [200, reportOf(this.world.cluster.at(words[0]), this.world.cluster)];
        }
        if (path.startsWith("/v1/transit/decrypt/")) {
            // Source: gocloud.dev/secrets/hashivault, with which the engine decrypts the key of the stack's secrets
            return [200, JSON.stringify({ data: { plaintext: btoa("0".repeat(32)) } })];
        }
        const work = path === "/wait" ? this.world.wait() : this.changeMachine(words);
        return work.then(
            () => [200, randomUUID()],
            failure(() => [500]),
        );
    }

    /** Returns the commands that end the step on its machine. */
    private async runStep([address, name, ...args]: string[], stdin: string) {
        const machine = this.world.cluster.at(address);
        if (!bodies[name] && !withoutEffect.includes(name)) {
            throw new Error(`The simulation does not know the step ${name}. Add it to nodeSteps.ts.`);
        }
        const step = new Step(name, machine, this.world);
        try {
            await step.moment();
            step.receive(stdin);
            if (bodies[name]) {
                await bodies[name](step, ...args);
                await step.moment("has ended");
            }
        } catch (error) {
            failure(({ message, advice }) => step.shell.push(`die ${quoted(message)} ${quoted(advice)}`))(error);
        }
        return step.shell.join("\n");
    }

    private async changeMachine([verb, name, address, image]: string[]) {
        const { world } = this;
        await world.moment(`${name}: machine ${verb}`);
        const present = world.cluster.at(address);
        if (present) {
            await world.beforeLoss(present, verb === "delete" ? "is deleted" : "is rebuilt");
            await world.cluster.removeMachine(present);
        }
        if (verb !== "delete") {
            const machine = world.cluster.addMachine(name, address, { image, files: {} });
            await machine.switchOn();
            world.afterBoot(machine);
        }
    }
}

/** Handles only a StepFailure. */
function failure(handle) {
    return (error) => {
        if (!(error instanceof StepFailure)) {
            throw error;
        }
        return handle(error);
    };
}
