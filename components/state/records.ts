import * as pulumi from "@pulumi/pulumi";
import { revealed } from "../pulumi/markedSecrets";
import { resolved } from "../pulumi/resolved";
import type { Attempt } from "./hostRecord";
import { type HostRecord, recordName } from "./hostRecord";

/** The parts of a record that are known only later. */
type Late = "cluster" | "login";

export type NewRecord = Omit<HostRecord, Late> & { [Part in Late]?: pulumi.Input<unknown> };

export type NewAttempt = { [Part in keyof Attempt]: pulumi.Input<Attempt[Part]> };

export interface SavedAttempt {
    number: pulumi.Input<number>;
    isSaved(): Promise<boolean>;
}

export interface RecordsArgs {
    /** Name of the cluster. */
    cluster: string;
    /** Mocks run no hooks. */
    hook?: pulumi.ResourceHook;
    /** The keys that the program needs for as long as it has a host to remove. No record is saved before they are known. */
    keys: Promise<pulumi.Resource[]>;
    /** Those of the last run, by their names. */
    former: Map<string, HostRecord>;
    /** Only with a runner that needs attempts: those of the last run, by the names of their steps. */
    attempts?: Map<string, Attempt>;
}

/** Registers the records of a run. Their dependencies give the order in which hosts leave. */
export class Records {
    private readonly byName = new Map<string, pulumi.Stash>();
    /** Those of load balancers and etcd members, which nodes need until they have left. */
    private readonly services: pulumi.Stash[] = [];
    private readonly peers: pulumi.Stash[] = [];
    /** By host and step. */
    private readonly attempts = new Map<string, Record<string, NewAttempt>>();

    constructor(private readonly args: RecordsArgs) {}

    /** For `hooks` of a resource whose deletion the program must see. */
    get hooks(): pulumi.ResourceHookBinding | undefined {
        return this.args.hook && { beforeDelete: [this.args.hook] };
    }

    add(record: NewRecord, opts: pulumi.CustomResourceOptions): pulumi.Stash {
        const name = recordName(record);
        const dependsOn = this.args.keys.then((keys) => [...(record.step ? [] : keys), ...this.outlasting(record)]);
        const options = pulumi.mergeOptions(opts, { dependsOn });
        const hasSteps = this.args.attempts && !record.step && !record.lost;
        const input = hasSteps ? { ...record, steps: this.args.keys.then(() => this.attemptsOf(record.host)) } : record;
        const stash = new pulumi.Stash(`${this.args.cluster}-${name}`, { input }, { ...options, hooks: this.hooks });
        this.byName.set(name, stash);
        if (record.step === "peer") {
            this.peers.push(stash);
        } else if (record.step ? record.step === "virtual-ip" : !isNode(record)) {
            this.services.push(stash);
        }
        return stash;
    }

    /**
     * Adds a step's attempt to the record of its host, if the runner needs that.
     * @returns its number, and whether the engine has saved it: `--target` may leave the record out
     */
    addAttempt(host: string, step: string, next: (last?: Attempt) => NewAttempt): SavedAttempt | undefined {
        if (!this.args.attempts) {
            return undefined;
        }
        const attempt = next(this.args.attempts.get(step));
        this.attempts.set(host, { ...this.attempts.get(host), [step]: attempt });
        const isSaved = async (): Promise<boolean> => {
            const saved = revealed(await resolved(this.byName.get(recordName({ host }))?.input)) as
                | HostRecord
                | undefined;
            return saved?.steps?.[step]?.number === (await resolved(attempt.number));
        };
        return { number: attempt.number, isSaved };
    }

    /** Whether this run has the record. */
    has(name: string): boolean {
        return this.byName.has(name);
    }

    /** The ID of a record of this run; empty if the engine has left it out. */
    async idOf(name: string): Promise<string> {
        return (await resolved(this.byName.get(name)?.id)) ?? "";
    }

    /** How often a host has been configured again after `lost: true`, including this run. */
    returnsOf(host: string, isLost = false): number {
        const former = this.args.former.get(recordName({ host }));
        return (former?.returns ?? 0) + Number(former?.lost === true && !isLost);
    }

    /** A paused worker has no steps in this run, and keeps what it had. */
    private attemptsOf(host: string): Record<string, NewAttempt> {
        const attempts = this.attempts.get(host) ?? this.args.former.get(recordName({ host }))?.steps ?? {};
        return Object.fromEntries(
            Object.entries(attempts).map(([step, one]) => [step, { ...one, digest: pulumi.secret(one.digest) }]),
        );
    }

    /** The records that go after this one. The others must still accept a load balancer while it hands its address over. */
    private outlasting(record: NewRecord): pulumi.Resource[] {
        if (record.step) {
            return record.step === "virtual-ip" ? this.peers : [];
        }
        return isNode(record) ? this.services : [];
    }
}

function isNode({ role }: NewRecord): boolean {
    return role === "master" || role === "worker";
}
