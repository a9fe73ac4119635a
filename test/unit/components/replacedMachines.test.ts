import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { DependencyResource } from "@pulumi/pulumi/resource";
import { knownAddresses, type LateClusterArgs } from "../../../components/cluster/lateAddresses";
import { replacementRefusals } from "../../../components/cluster/plan/replacedMachines";
import { notKnown } from "../../../components/machines/machineRecord";
import { smallCluster } from "../../support/configs/examples";

type Ids = Record<string, string>;

interface Case {
    /** The record of h1's IDs. */
    recorded?: Ids;
    /** Default: those of `recorded`. */
    sources?: string[];
    now: Ids;
    /** Default: all of `now`. */
    own?: string[];
    list?: "masters" | "etcdHosts" | "workers" | "lost";
    hasJoined?: boolean;
    leaving?: { role: "master" | "load-balancer"; sources: string[] };
}

/** Returns the resources that the refusal names for the host h1. */
function refused({ recorded, now, own, list = "masters", hasJoined = true, leaving, ...more }: Case): string {
    const { sources = Object.keys(recorded ?? {}) } = more;
    const record = { changes: 0, rebuilds: 0 };
    const [first = ""] = replacementRefusals(
        { masters: [], etcdHosts: [], workers: [], [list]: [{ name: "h1", host: "192.0.2.1" }] },
        {
            hosts: new Map(leaving ? [["h2", { name: "h2", role: leaving.role }]] : []),
            joined: new Set(hasJoined ? ["h1"] : []),
            machines: new Map([
                ["h1", { ...record, sources }],
                ["h2", { ...record, sources: leaving?.sources }],
            ]),
            machineIds: new Map(recorded ? [["h1", recorded]] : []),
        },
        Object.keys(now).length > 0 ? [{ name: "h1", ids: now, ownSources: own ?? Object.keys(now) }] : [],
    );
    return /^The machine of h1 \((.*?)\) is replaced/.exec(first)?.[1] ?? first;
}

describe("the machine of a master or etcd host", () => {
    const recorded = { server: "1" };
    const both = { server: "1", other: "2" };
    const sources = ["server", "bastion"];
    const own = ["server"];

    const refusals: Record<string, Case> = {
        "is replaced in a preview": { recorded, now: { server: notKnown } },
        "is replaced in a run": { recorded, now: { server: "2" } },
        "is replaced under an etcd member": { recorded, now: { server: "2" }, list: "etcdHosts" },
        "is renamed without an alias": { recorded, now: { renamed: "2" } },
        "is dropped": { recorded, now: {} },
        "is dropped with its load balancer": { recorded, now: {}, leaving: { role: "load-balancer", sources: own } },
        "is replaced while a host from the same Output leaves": {
            recorded: both,
            now: { server: "3" },
            leaving: { role: "master", sources: Object.keys(both) },
        },
        "is replaced in a preview before its ID is recorded": { sources, now: { server: notKnown, bastion: "9" }, own },
        "is renamed in a preview before its ID is recorded": { sources: own, now: { renamed: notKnown } },
        "is dropped before its ID is recorded": { sources: own, now: {} },
    };
    for (const [title, one] of Object.entries(refusals)) {
        it(`stops the run if it ${title}`, () => assert.equal(refused(one), "server"));
    }

    const allowed: Record<string, Case> = {
        "keeps its ID": { recorded, now: recorded },
        "is renamed with an alias": { recorded, now: { renamed: "1" } },
        "gets another bastion": { recorded, sources, now: { server: "1", bastion: notKnown }, own },
        "gets another bastion before its ID is recorded": { sources, now: { server: "1", bastion: notKnown }, own },
        "is narrowed down by 'instance'": { recorded: both, now: both, own },
        "is replaced before its host has joined": { recorded, now: { server: "2" }, hasJoined: false },
        "is replaced under a lost host": { recorded, now: { server: "2" }, list: "lost" },
        "is replaced under a worker": { recorded, now: { server: "2" }, list: "workers" },
        "shares an Output with a host that is replaced": {
            recorded: both,
            now: { server: "1", third: notKnown },
            leaving: { role: "master", sources: Object.keys(both) },
        },
    };
    for (const [title, one] of Object.entries(allowed)) {
        it(`passes if it ${title}`, () => assert.equal(refused(one), ""));
    }
});

describe("the resources that stand for a machine", () => {
    const [server, address, bastion] = ["server", "address", "bastion"].map(
        (name) => new DependencyResource(`urn:pulumi:a::b::c:d:E::${name}`),
    );
    const from = <Value>(resource: pulumi.Resource, value: Value): pulumi.Output<Value> =>
        resource.urn.apply(() => value);

    async function ownOf(masters: unknown): Promise<string[]> {
        const args = { ...smallCluster(), masters, ssh: { bastion: { host: from(bastion, "192.0.2.2") } } };
        const { m1 } = (await knownAddresses(args as LateClusterArgs)).known.ownMachines;
        const urns = await new Promise<string[]>((done) => pulumi.all(m1.map(({ urn }) => urn)).apply(done));
        return urns.map((urn) => urn.replace(/.*::/, ""));
    }

    it("are those of 'instance', or else of its addresses, or else of the whole entry, and never a bastion", async () => {
        const m1 = { name: "m1", host: from(address, "192.0.2.11") };
        assert.deepEqual(await ownOf([{ ...m1, instance: from(server, "a") }]), ["server"]);
        assert.deepEqual(await ownOf([{ ...m1, nodeIp: from(server, "192.0.2.12") }]), ["address", "server"]);
        assert.deepEqual(await ownOf(from(server, [{ name: "m1", host: "192.0.2.11" }])), ["server"]);
        assert.deepEqual(await ownOf([{ name: "m1", host: "192.0.2.11" }]), []);
    });
});
