import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { ApiConnection } from "./apiConnection";
import { type RegisterHistory, violationsOf } from "./consistency";
import { accessOf } from "./kubeconfigAccess";
import type { WriterReport } from "./writer";

/**
 * KUBECONFIG [SERVER]: writes until stdin ends, then prints a WriterReport. A separate process, because the tests wait
 * for `pulumi`.
 */

const [kubeconfigFile, direct] = process.argv.slice(2);
const endpoint = accessOf(kubeconfigFile);
const path = "/api/v1/namespaces/default/configmaps";
const labels = { writer: `${process.pid}` };
const ours = `${path}?labelSelector=writer=${process.pid}`;
const names = Array.from({ length: 4 }, (_, number) => `writer-${process.pid}-${number}`);
const periodMilliseconds = 400;

const report: WriterReport = { writes: 0, failures: [], slowest: 0, watchBreaks: [], violations: [] };
const histories = new Map<string, RegisterHistory>(names.map((name) => [name, { answers: [], watches: [] }]));
let pretends = false;
let ended = false;

interface ConfigMap {
    metadata: { name: string; resourceVersion?: string };
    data: { value: string };
}

interface ConfigMapList {
    metadata: { resourceVersion: string };
    items: ConfigMap[];
}

/** Milliseconds since 1970. Never decreases, unlike Date.now(). */
const now = () => performance.timeOrigin + performance.now();

/** Reports a failed request and returns undefined. */
async function tried<T>(client: string, requested: () => Promise<T>): Promise<T | undefined> {
    const started = now();
    return requested()
        .catch((error: Error) => {
            report.failures.push(`${new Date().toISOString()} ${client}: ${error.message}`);
            return undefined;
        })
        .finally(() => {
            report.slowest = Math.max(report.slowest, Math.round(now() - started));
        });
}

function note(name: string, value: string, sent: number): void {
    histories.get(name)?.answers.push({ value: Number(value), sent, came: now() });
}

/** Reads without a resourceVersion, so that the API server must return the latest state. */
async function read(api: ApiConnection, name: string): Promise<ConfigMap> {
    const sent = now();
    const object = await api.call<ConfigMap>("GET", `${path}/${name}`);
    note(name, object.data.value, sent);
    return object;
}

async function readAll(api: ApiConnection): Promise<ConfigMapList> {
    const sent = now();
    const list = await api.call<ConfigMapList>("GET", ours);
    const values = new Map(list.items.map(({ metadata, data }) => [metadata.name, data.value]));
    for (const name of names) {
        note(name, values.get(name) ?? "0", sent);
    }
    return list;
}

/** Writes 1, 2, 3 … to its own object. */
class Client {
    private readonly name: string;
    private readonly keepsConnection: boolean;
    private readonly api: ApiConnection;
    /** The object after its last write. Undefined if that write failed, because it may have been applied anyway. */
    private own?: ConfigMap;

    constructor(private readonly number: number) {
        this.name = names[number];
        const access = direct && number >= names.length / 2 ? { ...endpoint, server: direct } : endpoint;
        this.keepsConnection = number % 2 === 1;
        this.api = new ApiConnection(access, this.keepsConnection);
    }

    async create(): Promise<void> {
        const metadata = { name: this.name, labels };
        this.own = await this.write("POST", path, { metadata, data: { value: "1" } });
    }

    async run(): Promise<void> {
        await sleep((this.number * periodMilliseconds) / names.length);
        const neighbour = names[(this.number + 1) % names.length];
        for (let round = 0; !ended; round++) {
            const next = sleep(periodMilliseconds);
            this.own = await tried(this.name, () => (this.own ? this.writeNext(this.own) : read(this.api, this.name)));
            // A new connection costs more than anything else here.
            if (this.keepsConnection) {
                await tried<unknown>(this.name, () => (round % 2 ? readAll(this.api) : read(this.api, neighbour)));
            }
            await next;
        }
    }

    /** The API server refuses the write unless the object still has the resourceVersion of `own`. */
    private writeNext(own: ConfigMap): Promise<ConfigMap> {
        const value = `${Number(own.data.value) + 1}`;
        return this.write("PUT", `${path}/${this.name}`, { ...own, data: { value } });
    }

    private async write(method: string, target: string, object: ConfigMap): Promise<ConfigMap> {
        const sent = now();
        const pretended = pretends;
        pretends = false;
        const written = pretended ? object : await this.api.call<ConfigMap>(method, target, object);
        note(this.name, written.data.value, sent);
        report.writes++;
        return written;
    }
}

/**
 * Watch like that of a client library: one long request. If the connection ends early, it continues from the last
 * event.
 */
class Watch {
    private readonly api = new ApiConnection(endpoint);
    /** Undefined: the watch has not started, or the API server no longer has the next events. */
    private resourceVersion?: string;

    constructor(private readonly number: number) {
        for (const { watches } of histories.values()) {
            watches[number] = [];
        }
    }

    /** Resolves when the API server has accepted the request. */
    async open(): Promise<IncomingMessage> {
        if (this.resourceVersion === undefined) {
            const { items, metadata } = await readAll(this.api);
            for (const object of items) {
                this.take(object, true);
            }
            this.resourceVersion = metadata.resourceVersion;
        }
        return this.api.begin("GET", `${ours}&watch=1&resourceVersion=${this.resourceVersion}`);
    }

    /** Runs as long as this process. */
    async follow(first: IncomingMessage): Promise<void> {
        for (let stream: IncomingMessage | undefined = first; ;) {
            if (stream) {
                await this.takeAll(stream).catch(() => {}); // the connection was interrupted
                report.watchBreaks.push(new Date().toISOString());
            } else {
                await sleep(1000);
            }
            stream = await tried("watch", () => this.open());
        }
    }

    private async takeAll(stream: IncomingMessage): Promise<void> {
        let rest = "";
        for await (const words of stream.setEncoding("utf8")) {
            const lines = `${rest}${words}`.split("\n");
            rest = lines.pop() ?? "";
            for (const { type, object } of lines.map((line) => JSON.parse(line))) {
                if (type !== "ERROR") {
                    this.take(object);
                    this.resourceVersion = object.metadata.resourceVersion;
                } else if (object.code === 410) {
                    this.resourceVersion = undefined;
                }
            }
        }
    }

    private take({ metadata, data }: ConfigMap, listed = false): void {
        histories.get(metadata.name)?.watches[this.number].push({ value: Number(data.value), came: now(), listed });
    }
}

async function main(): Promise<void> {
    const watches = Array.from({ length: 6 }, (_, number) => new Watch(number));
    const streams = await Promise.all(watches.map((watch) => watch.open()));
    watches.map((watch, number) => watch.follow(streams[number]));
    const clients = names.map((_, number) => new Client(number));
    await Promise.all(clients.map((client) => client.create()));
    process.stdin.on("data", () => {
        pretends = true;
    });
    process.stdin.on("end", () => {
        ended = true;
    });
    console.log("writing");
    await Promise.all(clients.map((client) => client.run()));
    await tried("the last read", () => readAll(new ApiConnection(endpoint)));
    await sleep(1000);
    report.violations = [...histories].flatMap(([name, history]) =>
        violationsOf(history).map((violation) => `${name}: ${violation}`),
    );
    process.stdout.write(JSON.stringify(report), () => process.exit(0));
}

main();
