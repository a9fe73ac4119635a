import * as fc from "fast-check";
import { external, stacked } from "../support/steps/configs";
import { type Change, History } from "../support/steps/history";
import { stackedCluster, threeMembers } from "../support/steps/situations";

const isLong = Boolean(process.env.STEP_SEQUENCES);

const topologies = [
    { name: "stacked etcd", given: stackedCluster, configure: stacked, hosts: ["m1", "m2", "m3", "w1"] },
    { name: "external etcd", given: threeMembers, configure: external, hosts: ["e1", "e2", "e3"] },
];

describe("a random sequence of added, removed and lost hosts, with interruptions and reverts", function () {
    this.timeout(isLong ? 0 : 600_000);

    for (const { name, given, configure, hosts } of topologies) {
        it(`keeps the invariants with ${name}`, () =>
            fc.assert(
                fc.property(sequences(hosts), async (changes) => {
                    const history = new History(await given(), configure, hosts);
                    for (const change of changes) {
                        await history.apply(change);
                    }
                }),
                {
                    seed: positiveInteger("STEP_SEED"),
                    numRuns: positiveInteger("STEP_SEQUENCES"),
                    unbiased: true,
                    endOnFailure: !isLong, // shrinking takes minutes
                },
            ));
    }
});

function sequences(hosts: string[]): fc.Arbitrary<Change[]> {
    const interruption = fc.record({ lot: fc.noShrink(fc.nat(9999)), next: fc.constantFrom("repeat", "revert") });
    const change = fc.record({
        host: fc.constantFrom(...hosts),
        kind: fc.constantFrom("remove", "remove", "lose", "lose", "reset"),
        interruption: fc.option(interruption, { nil: undefined }),
    });
    return fc.array(change, isLong ? { minLength: 1, maxLength: 10 } : { minLength: 4, maxLength: 4 });
}

function positiveInteger(variable: string): number {
    const value = process.env[variable] || "1";
    if (!/^[1-9]\d*$/.test(value)) {
        throw new Error(`${variable} is "${value}". Set it to a whole number above 0.`);
    }
    return Number(value);
}
