import { strict as assert } from "node:assert";
import type { Outcome } from "../../../cli/hostSteps";
import { surveyOf } from "../../../cli/recover/survey";

const host = (name: string) => ({ name, connection: { host: name }, elevation: { how: "root" as const } });

describe("survey of hosts before a recovery", () => {
    it("combines the etcd state of each master and the ready API servers that hosts report", () => {
        const outcomes: Record<string, Outcome> = {
            m1: { stdout: "etcd=healthy\nmembers=3\nindex=4711\nready=192.0.2.10:6443" },
            m2: { stdout: "etcd=no-quorum\nindex=4700" },
            m3: { failed: "192.0.2.13 was not reached in 4 attempts: no route to host", failedAt: "connection" },
            m4: { failed: "sudo: a password is required", failedAt: "login" },
            lb: { stdout: "etcd=none\nready=192.0.2.11:6443\nready=192.0.2.10:6443" },
        };
        const masters = ["m1", "m2", "m3", "m4"].map(host);
        const cluster = { name: "prod", masters, loadBalancers: [host("lb")], workers: [], etcdHosts: masters };
        const survey = surveyOf(cluster, new Map(Object.entries(outcomes)));
        assert.deepEqual(survey.ready, ["192.0.2.10:6443", "192.0.2.11:6443"]);
        assert.deepEqual(Object.fromEntries(survey.masters), {
            m1: { etcd: "healthy", members: 3, index: 4711 },
            m2: { etcd: "no-quorum", members: 0, index: 4700 },
            m3: { unreachable: "192.0.2.13 was not reached in 4 attempts: no route to host" },
            m4: outcomes.m4,
        });
    });
});
