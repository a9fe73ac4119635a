/** Most hosts that have a connection at the same time. `--parallel` does not limit the program's own logins. */
export const hostsAtOnce = 50;

/**
 * By default, sshd drops some logins if more than ten begin at once (MaxStartups), as on a bastion. A delivery of scripts has no
 * second attempt.
 */
export const deliveriesAtOnce = 10;

/** These all go to one master, beside its steps. */
export const queriesAtOnce = 4;

/** Lets a number of jobs run at a time. The others begin in the order of their calls. */
export class Limiter {
    private readonly waiting: (() => void)[] = [];
    /** Those that run or wait. */
    private jobs = 0;

    constructor(private readonly limit: number) {}

    get isIdle(): boolean {
        return this.jobs === 0;
    }

    async run<Result>(job: () => Promise<Result>): Promise<Result> {
        if (++this.jobs > this.limit) {
            await new Promise<void>((resolve) => this.waiting.push(resolve));
        }
        try {
            return await job();
        } finally {
            this.jobs--;
            this.waiting.shift()?.();
        }
    }
}
