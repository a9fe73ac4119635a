import type { HostStep } from "../ssh/hostStep";
import { byName } from "./byName";

/** A host with its name in the configuration. */
interface Named {
    config: { name: string };
}

/** The commands of one step on several hosts. */
export class Rollout<N extends Named> {
    /** In the order in which they run. */
    readonly all: HostStep[];

    constructor(private readonly commands: Map<N, HostStep>) {
        this.all = [...commands.values()];
    }

    on(host: N): HostStep {
        return this.commands.get(host) as HostStep;
    }

    /** Returns a value for each host and its command. */
    map<Value>(read: (host: N, command: HostStep) => Value): Value[] {
        return [...this.commands].map(([host, command]) => read(host, command));
    }

    /** Adds the commands of the same step on other hosts. */
    and<Other extends Named>(others: Rollout<Other>): Rollout<N | Other> {
        return new Rollout(new Map<N | Other, HostStep>([...this.commands, ...others.commands]));
    }
}

/** Runs a step on all hosts at the same time. */
export function allAtOnce<N extends Named>(hosts: N[], run: (host: N) => HostStep): Rollout<N> {
    return new Rollout(new Map(byName(hosts).map((host) => [host, run(host)])));
}

/**
 * Runs a step on one host after another, in the order of their names. The order in the configuration has no effect.
 * @param run gets the commands of the earlier hosts, to depend on. Hosts that leave do so in the opposite order.
 */
export function oneAtATime<N extends Named>(hosts: N[], run: (host: N, earlier: HostStep[]) => HostStep): Rollout<N> {
    const commands = new Map<N, HostStep>();
    for (const host of byName(hosts)) {
        commands.set(host, run(host, [...commands.values()]));
    }
    return new Rollout(commands);
}

/**
 * Runs a step on `size` hosts at a time, in the order of their names.
 * @param run gets the command of the host that must finish before this one starts; none in the first batch
 */
export function inBatches<N extends Named>(
    hosts: N[],
    size: number,
    run: (host: N, earlier: HostStep[]) => HostStep,
): Rollout<N> {
    const commands: HostStep[] = [];
    const all = byName(hosts).map((host, index): [N, HostStep] => {
        const command = run(host, commands.slice(Math.max(index - size, 0), Math.max(index - size + 1, 0)));
        commands.push(command);
        return [host, command];
    });
    return new Rollout(new Map(all));
}
