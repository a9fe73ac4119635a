import { Limiter } from "../ssh/loginLimits";
import { type Footprint, mustWaitFor } from "./drainRules";

interface Turn {
    footprint: Footprint;
    /** Rejects if the node has not come back. */
    ended: Promise<void>;
}

/** Either the node's turn has begun, or it must wait for others. */
type Attempt<Seen> = { seen: Seen } & ({ end: () => void } | { obstacles: Turn[] });

/** Lets nodes go out of service at the same time only as far as `mustWaitFor` allows. */
export class DrainTurns {
    private readonly begun: Turn[] = [];
    /** With what makes each one fail. */
    private readonly open = new Map<Turn, (error: Error) => void>();
    private readonly retries = new Limiter(1);
    private stopped?: Error;

    /** @param onWait gets a node, and those that it waits for */
    constructor(private readonly onWait: (node: string, others: string[]) => void = () => {}) {}

    /**
     * Waits until the node may go. Call `end` when it is back.
     * @param look is called again after each wait, because pods have moved
     * @throws Error of `stop`, or of `fail` for a node that this one has to wait for
     */
    async begin<Seen extends { footprint: Footprint }>(look: () => Promise<Seen>): Promise<Seen & { end(): void }> {
        let attempt = await this.attempt(look);
        while ("obstacles" in attempt) {
            const { seen, obstacles }: { seen: Seen; obstacles: Turn[] } = attempt;
            this.onWait(
                seen.footprint.node,
                obstacles.map(({ footprint }) => footprint.node),
            );
            await Promise.all(obstacles.map(({ ended }) => ended));
            // Of many nodes with one workload, only the first looks again. The others see that they must wait for that one.
            attempt = await this.retries.run(async (): Promise<Attempt<Seen>> => {
                const next = obstaclesAmong([...this.open.keys()], seen.footprint);
                return next.length > 0 ? { seen, obstacles: next } : this.attempt(look);
            });
        }
        return { ...attempt.seen, end: attempt.end };
    }

    /** The node stays out, so those that would have to wait for it get the error. */
    fail(node: string, error: Error): void {
        for (const [{ footprint }, reject] of this.open) {
            if (footprint.node === node) {
                reject(error);
            }
        }
    }

    /** No further turn begins. */
    stop(error: Error): void {
        this.stopped ??= error;
        for (const reject of this.open.values()) {
            reject(error);
        }
    }

    private async attempt<Seen extends { footprint: Footprint }>(look: () => Promise<Seen>): Promise<Attempt<Seen>> {
        const [before, count] = [[...this.open.keys()], this.begun.length];
        const seen = await look();
        if (this.stopped) {
            throw this.stopped;
        }
        // A turn that has ended meanwhile counts too: its pods may have moved since they were listed.
        const obstacles = obstaclesAmong([...before, ...this.begun.slice(count)], seen.footprint);
        return obstacles.length > 0 ? { seen, obstacles } : { seen, end: this.add(seen.footprint) };
    }

    /** Returns what ends the turn. */
    private add(footprint: Footprint): () => void {
        const { promise: ended, resolve, reject } = Promise.withResolvers<void>();
        ended.catch(() => {}); // no node may be waiting
        const turn = { footprint, ended };
        this.begun.push(turn);
        this.open.set(turn, reject);
        return () => {
            this.open.delete(turn);
            resolve();
        };
    }
}

function obstaclesAmong(turns: Turn[], next: Footprint): Turn[] {
    return turns.filter(({ footprint }) => mustWaitFor(next, footprint));
}
