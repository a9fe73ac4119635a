import { strict as assert } from "node:assert";
import { changesInWords } from "../../../components/cluster/plan/changesInWords";
import { previousCluster } from "../../../components/cluster/previousCluster";
import { clusterType, loadBalancerType } from "../../../components/pulumi/clusterTypes";
import { commandType, stashType } from "../../../components/pulumi/pluginTypes";
import { steps } from "../../../components/pulumi/steps";
import { planCluster } from "../../../config/clusterPlan";
import { rememberSecrets } from "../../../config/validation/secrets";
import { smallCluster } from "../../support/configs/examples";
import { stateOf } from "../../support/previousState";

describe("the summary's sentences about changes", () => {
    const all = ["m1", "m2", "m3", "w1"];
    const urn = (types, name) => `urn:pulumi:s::p::${clusterType}$${types}::prod-${name}`;
    const command = (step, args) => `/lib/step ${steps[step].update} ${args}`.trim();
    /** A step whose arguments go from `old` to `next`. */
    const due = (step, old = "", next = old, change = "inputs") => ({
        step,
        change,
        formerUpdate: change === "new" ? undefined : command(step, old),
        update: command(step, next),
    });
    const created = (step, args = "") => due(step, "", args, "new");
    const same = due("node", "1.37.2 a");
    const settings = due("node", "1.37.2 a", "1.37.2 b");
    const on = (names, ...steps) => names.map((name) => ({ name, steps, deleted: [] }));
    const stash = (name, input) => ({ [urn(stashType, name)]: { outputs: { input } } });

    function said(hosts, { config = {}, joined = all, formerPki = undefined, state = {}, ...work } = {}) {
        const applied = { config: smallCluster({ pki: formerPki }) };
        const resources = {
            ...stateOf("prod", joined),
            [`urn:pulumi:s::p::${clusterType}::prod`]: { outputs: { applied } },
            [urn(`${loadBalancerType}$${commandType}`, "lb-install-load-balancer")]: {},
            ...state,
        };
        return changesInWords(planCluster(smallCluster(config)), previousCluster(resources, "prod"), {
            hosts,
            ...work,
        });
    }

    it("say that nothing changes, also if a preview lacks the login", () => {
        assert.deepEqual(said([]), ["The settings ask for no change on the hosts."]);
        assert.deepEqual(
            said(on(all, due("node", "a", "a", "connection"), due("host", "", "", "connection"))),
            said([]),
        );
    });

    it("do not say so if another line tells of a step, or the last run has stopped", () => {
        assert.deepEqual(said([...on(["m1"], due("patch", "1", "2")), ...on(["lb"], due("departures"))]), []);
        assert.deepEqual(
            said(on(["m3"], created("host"), created("node"), created("join")), { joined: ["m1", "m2", "w1"] }),
            [],
        );
        assert.deepEqual(said([], { state: stash("changes", { attempt: 1 }) }), []);
    });

    it("take one line for 100 workers, in any order of the hosts", () => {
        const workers = Array.from({ length: 100 }, (_, index) => `w${index + 1}`);
        const config = {
            workers: workers.map((name, index) => ({
                ...smallCluster().workers?.[0],
                name,
                host: `192.0.2.${index + 101}`,
            })),
        };
        const hosts = on(["m1", "m2", "m3", ...workers], due("node", "1.37.2 a", "1.37.9 a"));
        const options = { config, joined: hosts.map(({ name }) => name) };
        assert.deepEqual(said(hosts, options), [
            "Each of m1, m2, m3 is drained, gets Kubernetes 1.37.9, and restarts its control plane (rolling update).",
            "Each of w1, w2, w3, w4, w5, w6, w7, w8, w9, w10 and 90 more is drained, gets Kubernetes 1.37.9, and restarts kubelet (rolling update).",
        ]);
        assert.deepEqual(said(hosts.toReversed(), options), said(hosts, options));
    });

    it("name the users who need a new kubeconfig, one phase before theirs stop working", () => {
        const users = ["deploy", "on-call"].map((name) => ({ name, role: "view" }));
        const lines = said([], { config: { pki: { rotate: "trust" }, users } });
        assert.match(lines[1], /^After this run, make the kubeconfigs of deploy, on-call again .* in phase 2\.$/);
    });

    it("name the phase of a CA rotation, also if the preview lacks the CAs", () => {
        const hosts = [
            ...on(all, { ...same, change: "unknown" }),
            ...on(["lb"], due("install-load-balancer", "", "", "unknown")),
        ];
        const from = (formerPki, pki, state = {}) => said(hosts, { formerPki, config: { pki }, state });
        assert.deepEqual(from(undefined, { rotate: "trust" }), [
            "CA rotation, phase 1 of 3: the cluster trusts new CAs.",
            "lb gets other CAs.",
            "Each of m1, m2, m3 gets other CAs, and restarts its control plane (rolling update).",
            "w1 gets other CAs, and restarts kubelet (rolling update).",
        ]);
        assert.match(from({ rotate: "trust" }, { rotate: "sign" })[0], /2 of 3: .* signs with the new CAs\.$/);
        assert.match(from({ rotate: "sign" }, { generation: 2 })[0], /3 of 3: .* removes the old CAs\.$/);
        assert.match(from({}, { rotate: "sign" })[0], /skips a phase/);
        assert.match(from({ rotate: "trust" }, {})[0], /goes back/);
        assert.doesNotMatch(from({ rotate: "trust" }, { rotate: "trust" }).join(), /CA/);
        const stopped = stash("changes", { attempt: 1, from: { generation: 1 } });
        assert.match(from({ rotate: "trust" }, { rotate: "trust" }, stopped)[0], /phase 1 of 3/);
    });

    it("name a renewal of the certificates", () => {
        assert.deepEqual(said(on(all, same), { renewsCertificates: true }), [
            "The masters' certificates are due for renewal.",
            "Each of m1, m2, m3 gets new certificates, and restarts its control plane (rolling update).",
            "w1 is compared with the configuration, and restarts only what differs.",
        ]);
    });

    it("say what happens to a host", () => {
        for (const [expected, name, ...steps] of [
            ["gets new scripts or settings of the host, without a drain", "m1", due("host")],
            ["is drained, and stays cordoned", "m1", due("host"), created("drain")],
            ["gets new settings, and may restart kubelet and containerd (rolling update)", "w1", settings],
            [
                "gets other encryption keys, and restarts its control plane (rolling update)",
                "m1",
                same,
                created("encryption", "1"),
            ],
            ["is compared with the configuration, and restarts only what differs", "m1", same, due("encryption", "1")],
            ["is drained and gets a new containerd, if it has version 1", "m1", created("containerd")],
            ["restarts its API server with other etcd members", "m1", due("check-etcd"), due("etcd-endpoints")],
            ["is set up again on a new disk, without a drain", "w1", same, created("rejoin")],
            ["gets new settings for the virtual IP address", "lb", created("peer")],
            ["is set up; opens port 80", "lb", created("back-ends", "80")],
            ["reloads nginx with new backends or settings; closes port 80", "lb", due("back-ends", "80", "")],
            [
                "reloads nginx with new backends or settings; opens port 443; closes port 8080",
                "lb",
                due("back-ends", "80 8080", "80 443"),
            ],
        ] as [string, string, ...object[]][]) {
            assert.deepEqual(said(on([name], ...steps)), [`${name} ${expected}.`]);
        }
        const state = stash("w1-drain-undo", { host: "w1", step: "drain" });
        assert.deepEqual(said([{ name: "w1", steps: [], deleted: ["w1-drain-undo"] }], { state }), [
            "w1 is uncordoned.",
        ]);
    });

    it("say how a host goes", () => {
        assert.deepEqual(said([], { joined: [...all, "w2", "m4"] }), ["Each of m4, w2 is drained, then wiped."]);
        const masters = smallCluster().masters.map((one) => ({ ...one, lost: one.name === "m1" }));
        assert.match(
            said([], { config: { masters } }).join(),
            /^m1 is marked lost: another host removes it.* nothing runs on it\.$/,
        );
        assert.match(
            said([], { state: stash("m9-record", { host: "m9", lost: true }) }).join(),
            /^m9 was removed earlier/,
        );
    });

    it("say what follows from another machine", () => {
        const machine = (name, role) => ({
            name,
            role,
            isPrepared: true,
            isInUse: true,
            instance: "b",
            former: { instance: "a", changes: 0, rebuilds: 0 },
        });
        assert.deepEqual(said([], { machines: [machine("m1", "master"), machine("lb", "load-balancer")] }), [
            "lb is set up again, because its machine changes.",
            "m1 is checked for the loss of its disk.",
        ]);
    });

    it("speak of an outage only if there is no second master", () => {
        const outage = /one master has no API/;
        const alone = { joined: ["m1", "w1"] };
        assert.match(said(on(["m1"], settings), alone).join(), outage);
        assert.match(said(on(["m1"], same, created("encryption", "1")), alone).join(), outage);
        assert.match(said(on(["m1"], due("etcd-endpoints")), alone).join(), outage);
        assert.doesNotMatch(said(on(["m1"], settings)).join(), outage);
        assert.doesNotMatch(said([...on(["m1"], same), ...on(["w1"], settings)], alone).join(), outage);
    });

    it("do not take another way to become root for new settings", () => {
        const hosts = on(["m1"], { ...same, update: `sudo -n ${same.update}` }, due("etcd-endpoints"));
        assert.deepEqual(said(hosts, { newLogins: ["m1"] }), [
            "m1 is compared with the configuration, and restarts only what differs; may get other etcd members; has a new address or login.",
        ]);
    });

    it("claim nothing that a preview does not know", () => {
        assert.deepEqual(said([...on(["m1"], settings), ...on(["lb"], due("back-ends"))], { hasStandIns: true }), [
            "lb may reload nginx.",
            "m1 is compared with the configuration, and restarts only what differs.",
        ]);
        assert.match(said(on(["w1"], due("host", "", "", "unknown"))).join(), /^w1 may get new scripts/);
    });

    it("have no secret settings", () => {
        const hosts = [...on(["lb"], created("back-ends", "8443")), ...on(["w1"], due("node", "1.37.2", "1.37.9"))];
        rememberSecrets([
            { path: "cluster.forward[0].port", value: "8443" },
            { path: "cluster.kubernetesVersion", value: "1.37.9" },
        ]);
        try {
            assert.doesNotMatch(said(hosts).join(), /8443|1\.37\.9/);
        } finally {
            rememberSecrets([]);
        }
    });
});
