import * as pulumi from "@pulumi/pulumi";
import { resolved } from "../pulumi/resolved";
import { type HostRecord, recordName } from "./hostRecord";

/** The parts of a record that are known only later. */
type Late = "cluster" | "login" | "returns";

export type NewRecord = Omit<HostRecord, Late> & { [Part in Late]?: pulumi.Input<unknown> };

export interface RecordsArgs {
    /** Name of the cluster. */
    cluster: string;
    /** Mocks run no hooks. */
    hook?: pulumi.ResourceHook;
    /** The keys that the program needs for as long as it has a host to remove. No record is saved before they are known. */
    keys: Promise<pulumi.Resource[]>;
    /** Those of the last run, by their names. */
    former: Promise<Map<string, HostRecord>>;
}

/** Registers the records of a run. Their dependencies give the order in which hosts leave. */
export class Records {
    private readonly byName = new Map<string, pulumi.Stash>();
    /** Those of load balancers and etcd members, which nodes need until they have left. */
    private readonly services: pulumi.Stash[] = [];
    private readonly peers: pulumi.Stash[] = [];

    constructor(private readonly args: RecordsArgs) {}

    /** For `hooks` of a resource whose deletion the program must see. */
    get hooks(): pulumi.ResourceHookBinding | undefined {
        return this.args.hook && { beforeDelete: [this.args.hook] };
    }

    add(record: NewRecord, opts: pulumi.CustomResourceOptions): pulumi.Stash {
        const name = recordName(record);
        const dependsOn = this.args.keys.then((keys) => [...(record.step ? [] : keys), ...this.outlasting(record)]);
        const options = pulumi.mergeOptions(opts, { dependsOn });
        const stash = new pulumi.Stash(
            `${this.args.cluster}-${name}`,
            { input: record },
            { ...options, hooks: this.hooks },
        );
        this.byName.set(name, stash);
        if (record.step === "peer") {
            this.peers.push(stash);
        } else if (record.step ? record.step === "virtual-ip" : !isNode(record)) {
            this.services.push(stash);
        }
        return stash;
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
    async returnsOf(host: string, isLost = false): Promise<number> {
        const former = (await this.args.former).get(recordName({ host }));
        return (former?.returns ?? 0) + Number(former?.lost === true && !isLost);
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
