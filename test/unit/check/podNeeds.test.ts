import { strict as assert } from "node:assert";
import { judge } from "../../../cli/check/judgement";
import { reportOf } from "../../../components/hostReport/checkReport";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("check of what pods need of a new node", () => {
    const healthy = {
        routes: "192.0.2.0/24,attached",
        "name-servers": "192.0.2.1 fe80::1%eth0",
        "resolv-conf": "/etc/resolv.conf",
    };

    const cases: [facts: Record<string, string>, warnings: RegExp[]][] = [
        [{}, []],
        [{ routes: "10.0.0.0/8,routed" }, []],
        [
            { routes: "10.0.0.0/8,attached" },
            [/10.0.0.0\/8 overlaps network.podSubnet/, /overlaps network.serviceSubnet/],
        ],
        [{ routes: "10.100.0.7,routed" }, [/route to 10.100.0.7 overlaps network.serviceSubnet/]],
        [{ "name-servers": "10.244.0.53" }, [/name server 10.244.0.53 overlaps network.podSubnet/]],
        [{ "name-servers": "127.0.0.1" }, [/has only name servers on loopback, so CoreDNS would not run/]],
        [{ "name-servers": "1.1.1.1 127.0.0.1" }, [/has a name server on loopback, so CoreDNS may /]],
        [{ "name-servers": "" }, [/has no name server/]],
        [{ unrouted: "10.96.0.0/12" }, [/has no route to the Services .* would not reach the API server/]],
        [{ unrouted: "fd00:10:96::/112" }, [/has no route to the Services .* would not reach them over IPv6/]],
        [{ "forwarding-blocked": "one chain,another" }, [/^one chain drops forwarded/, /^another drops forwarded/]],
        [{ vxlan: "missing" }, [/no module vxlan, which flannel uses/]],
        [{ nft_queue: "missing" }, [/no module nft_queue, so NetworkPolicies would not be enforced/]],
    ];
    for (const [facts, warnings] of cases) {
        it(`has ${warnings.length} warnings for ${JSON.stringify(facts)}`, () => {
            const lines = Object.entries({ ...healthy, ...facts }).map(([key, value]) => `fact\t${key}\t${value}`);
            const report = reportOf("w1", { stdout: lines.join("\n"), ended: 0 });
            const found = judge([report], planCluster(smallCluster())).get("w1") ?? [];
            assert.deepEqual(
                found.map(({ level }) => level),
                warnings.map(() => "yellow"),
            );
            for (const [index, pattern] of warnings.entries()) {
                assert.match(found[index].words, pattern);
            }
        });
    }
});
