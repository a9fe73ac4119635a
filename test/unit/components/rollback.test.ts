import { strict as assert } from "node:assert";
import type { ClusterRecord } from "../../../components/cluster/clusterRecord";
import { checkRollback, upgradedFrom, usedSettings } from "../../../components/cluster/plan/rollback";
import { beginsRollback, checkVersion } from "../../../components/cluster/plan/versionSkew";
import type { PreviousCluster } from "../../../components/cluster/previousCluster";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { previousWith } from "../../support/previousState";
import { external, stacked } from "../../support/steps/configs";

const nodes = ["m1", "m2", "m3", "w1"];

function configOf(version: string, rollBackFrom?: string, changes: Partial<ClusterConfig> = {}): ClusterConfig {
    return { ...stacked({ version }), upgrade: rollBackFrom ? { rollBackFrom } : {}, ...changes };
}

const planOf = (...args: Parameters<typeof configOf>) => planCluster(configOf(...args));

/** @param others the nodes that have another version */
function running(version: string, from?: string, others: Record<string, string> = {}): PreviousCluster {
    const stepOf = (node: string) => ({
        update: `/step maintain ${others[node] ?? version} x`,
        stdout: from && `from=${from}\n`,
    });
    return previousWith(nodes, Object.fromEntries(nodes.map((node) => [`${node}-node`, stepOf(node)])));
}

const upgraded = running("1.37.2", "1.36.3");
const back = (changes: Partial<ClusterConfig> = {}) => planOf("1.36.3", "1.37.2", changes);
const wanted = (plan, changes = {}) => ({
    plan,
    applied: { config: configOf("1.36.3", "1.37.2", changes), secrets: [] },
});
const check = (plan = back(), previous = upgraded, record?: ClusterRecord) =>
    checkRollback(wanted(plan), previous, record, []);

describe("the preview of a rollback", () => {
    it("names the setting if it is missing, or has another version", () => {
        for (const value of [undefined, "1.37.1", "1.36.3"]) {
            assert.throws(
                () => checkVersion(planOf("1.36.3", value), upgraded),
                /does not support downgrades\. To roll back all the same, set upgrade\.rollBackFrom to 1\.37\.2/,
            );
        }
    });

    it("gives the order", () =>
        assert.match(
            checkVersion(back(), upgraded).join(),
            /^Kubernetes 1\.37\.2 to 1\.36\.3 is a rollback: .*rehearsal.*kube-proxy; the workers .*; the masters /,
        ));

    it("has the usual order once a master is back, unless that one is lost", () => {
        const halfWay = running("1.37.2", "1.36.3", { m1: "1.36.3", w1: "1.36.3" });
        assert.equal(beginsRollback(back(), halfWay), false);
        assert.equal(beginsRollback(back(), running("1.36.3")), false);
        assert.equal(beginsRollback(back(stacked({ hosts: { m1: { lost: true } } })), halfWay), true);
    });

    it("accepts an earlier patch release, and the minor version that the cluster came from", () => {
        assert.deepEqual(check(), []);
        assert.deepEqual(check(planOf("1.36.8", "1.37.2")), []);
        assert.deepEqual(check(planOf("1.37.1", "1.37.2"), running("1.37.2")), []);
    });

    it("refuses anything further", () => {
        assert.throws(() => check(planOf("1.35.4", "1.37.2")), /upgraded from 1\.36, and cannot go further back/);
        assert.throws(() => check(back(), running("1.37.2")), /no upgrade from 1\.36/);
        assert.throws(() => check(planOf("1.35.4", "1.36.3"), running("1.36.3", "1.37.2")), /no upgrade from 1\.35/);
    });

    it("says in each refusal how a destroy or a refresh works, which it stops too", () => {
        const remedy = /For a destroy or a refresh, set kubernetesVersion to 1\.37\.2 again/;
        assert.throws(() => checkVersion(planOf("1.36.3"), upgraded), remedy);
        assert.throws(() => check(back(), running("1.37.2")), remedy);
    });

    it("remembers that minor version over a patch release", () => {
        const record = { upgradedFrom: upgradedFrom("1.37.3", upgraded) } as ClusterRecord;
        assert.deepEqual(check(planOf("1.36.3", "1.37.3"), running("1.37.3", "1.37.2"), record), []);
    });

    it("warns of what no test has run", () => {
        assert.match(
            check(planOf("1.35.4", "1.36.3"), running("1.36.3", "1.35.4")).join(),
            /from Kubernetes 1\.36 to 1\.35/,
        );
        assert.match(check(back({ packages: undefined })).join(), /with packages from repositories/);
    });

    it("refuses a paused worker only if it has the newer version", () => {
        const plan = back(stacked({ hosts: { w1: { paused: true } } }));
        assert.throws(() => check(plan), /w1: a paused worker would be newer/);
        assert.deepEqual(check(plan, running("1.37.2", "1.36.3", { w1: "1.36.3" })), []);
    });

    it("refuses clusters and changes that it does not cover", () => {
        assert.throws(() => check(back(external())), /needs etcd on the masters/);
        assert.throws(() => check(back(), { ...upgraded, isAdopted: true }), /is adopted/);
        assert.throws(() => check(planOf("1.33.4", "1.34.3"), running("1.34.3", "1.33.4")), /from 3\.6 to 3\.5/);
        assert.throws(() => check(back({ workers: [] })), /w1 would join, leave/);
        assert.throws(
            () => checkRollback(wanted(back()), upgraded, undefined, ["w1"]),
            /w1 would .* get another machine/,
        );
        assert.throws(() => check(back(), { ...upgraded, endpoint: "old.test:6443" }), /The endpoint or the CAs/);
    });

    it("refuses other settings for all kubelets, which the workers would miss", () => {
        const changes = { kubeadm: { kubeletConfiguration: { maxPods: 200 } } };
        const previous = { ...upgraded, applied: wanted(back(), changes).applied };
        assert.throws(() => check(back(), previous), /kubeletConfiguration or the profile would change/);
        assert.deepEqual(checkRollback(wanted(back(changes), changes), previous, undefined, []), []);
    });

    it("refuses a setting that is left over, until a run adds it to the newer version", () => {
        const afterRun = (
            previous: PreviousCluster,
            from: string | undefined,
            ...args: Parameters<typeof configOf>
        ) => ({
            ...running(args[0], from),
            rollbacks: usedSettings(planOf(...args), previous),
            applied: { config: configOf(...args), secrets: [] },
        });
        const rolledBack = afterRun(upgraded, undefined, "1.36.3", "1.37.2");
        const withSetting = afterRun(afterRun(rolledBack, "1.36.3", "1.37.2", "1.37.2"), "1.36.3", "1.37.2", "1.37.2");
        const without = afterRun(withSetting, "1.36.3", "1.37.2");
        for (const previous of [withSetting, without]) {
            assert.throws(() => check(back(), previous), /rollBackFrom is left over/);
        }
        assert.deepEqual(check(back(), afterRun(without, "1.36.3", "1.37.2", "1.37.2")), []);
    });
});
