import { strict as assert } from "node:assert";
import { configurationOf } from "../../../cli/init/configuration";
import { type InitOptions, requestOf } from "../../../cli/init/request";
import { adoptionOf, parseCluster } from "../../../cli/init/runningCluster";
import { withTaints } from "../../../cli/init/taints";
import { planCluster } from "../../../config/clusterPlan";
import { discovered, nodeLine } from "../../support/discovered";

describe("the taints that init writes", () => {
    const gpu = { key: "example.com/gpu", value: "yes", effect: "NoExecute" };
    const m1 = (more = {}) => nodeLine("m1", "master", "192.0.2.11", more);

    /** @param nodes those of a cluster that is adopted from the first */
    function written(options: Partial<InitOptions>, nodes?: string[], more = {}) {
        const from = nodes && "192.0.2.11";
        const { hosts, settings } = requestOf({ stack: "prod", cwd: ".", endpoint: "api", from, ...options });
        const asked = {
            hosts: hosts.map((host) => ({ ...host, told: { name: "", addresses: [host.target.host] } })),
            settings: { ...settings, ...more },
        };
        const lines = discovered({ nodes }).split("\n");
        const whole = nodes ? adoptionOf(parseCluster(lines.map((line) => line.split("\t"))), asked, {}) : asked;
        const { config, notes } = withTaints(configurationOf(whole.hosts, whole.settings), whole.hosts);
        planCluster(config);
        return { taints: [...config.masters, ...(config.workers ?? [])].map(({ taints }) => taints), notes };
    }

    it("are none for masters without a worker, unless the settings name some", () => {
        const masters = [
            { name: "a", host: "192.0.2.12" },
            { name: "b", host: "192.0.2.13", taints: [gpu] },
        ];
        assert.deepEqual(written({ master: ["192.0.2.11"] }, undefined, { masters }), {
            taints: [[], [], [gpu]],
            notes: ["There is no worker, so pods run on the masters: the stack file has 'taints: []' for m1, a."],
        });
    });

    it("are kubeadm's beside a worker", () => {
        assert.deepEqual(written({ master: ["192.0.2.11"], worker: ["192.0.2.21"] }), {
            taints: [undefined, undefined],
            notes: [],
        });
    });

    it("are those of adopted Nodes, without the ones that Kubernetes sets", () => {
        const cordon = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
        const nodes = [
            m1({ taints: [cordon] }),
            nodeLine("m2", "master", "192.0.2.12"),
            nodeLine("w1", "worker", "192.0.2.21", { taints: [{ ...gpu, timeAdded: "2026-01-01T00:00:00Z" }] }),
            nodeLine("w2", "worker", "192.0.2.22"),
        ];
        assert.deepEqual(written({}, nodes).taints, [[], undefined, [gpu], undefined]);
    });

    it("let a new master take pods only if the adopted ones do", () => {
        const options = { master: ["192.0.2.12"] };
        assert.deepEqual(written(options, [m1({ taints: [] })]).taints, [[], []]);
        assert.deepEqual(written(options, [m1()]).taints, [undefined, undefined]);
    });
});
