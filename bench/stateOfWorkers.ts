import { StandInHosts } from "../test/support/engine/standInHosts";
import { measured } from "./engine";
import { LoopbackStack, sizeOfHost, stateOfWorker, stateSize, up, writeStateOnce } from "./loopback";
import type { Say, Section } from "./section";
import { bytes } from "./statistics";

const [few, more] = [2, 12];

/** Measures the size of a worker's state and of its parts. */
export async function stateOfWorkers(say: Say): Promise<Section> {
    const hosts = await StandInHosts.start();
    const own = new LoopbackStack(hosts);
    const sizes: number[] = [];
    try {
        for (const workers of [few, more]) {
            own.setWorkers(workers);
            await measured(own.stack, up, writeStateOnce);
            sizes.push(stateSize(own.stack));
            say(`${workers} workers: ${bytes(sizes[sizes.length - 1])}`);
        }
        return section(
            (sizes[1] - sizes[0]) / (more - few),
            sizeOfHost(own.stack, "m2"),
            stateOfWorker(own.stack, "w1"),
        );
    } finally {
        own.stack.remove();
        hosts.stop();
    }
}

function section(perWorker: number, perMaster: number, rows: string[][]): Section {
    return {
        title: "State of a worker",
        date: new Date().toISOString(),
        words: [
            `Each worker has ${rows.length} resources and ${bytes(perWorker)} of state in the file backend. A master has ${bytes(perMaster)}.`,
        ],
        tables: [{ titles: ["resource", "connection", "stdin", "rest", "total"], rows }],
        pictures: [],
        limits: ["A `remote.Command` keeps each input twice. The state has only the digest of the scripts."],
    };
}
