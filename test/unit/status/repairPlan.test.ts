import { strict as assert } from "node:assert";
import { planInWords, planRepairs } from "../../../cli/repair/plan";
import { smallCluster } from "../../support/configs/examples";
import { answer, controlPlane, examined, node } from "../../support/statusAnswers";

describe("the repair of a cluster", () => {
    const joined = "fact\tmembership\tjoined";
    const healthy = (...lines) =>
        answer(joined, 'fact\tetcd-health\t{"health":"true"}', "fact\tetcd_server_has_leader\t1", ...lines);
    const listed = [node("m1", controlPlane), node("m2", controlPlane), node("m3", controlPlane), node("w1")];
    const statusWith = (hosts, nodes = listed) =>
        examined({
            lb: answer(joined),
            m1: healthy(...nodes),
            m2: healthy(),
            m3: healthy(),
            w1: answer(joined),
            ...hosts,
        })[0];
    const planned = (status, ...names) => planInWords(planRepairs(status, names));

    it("has nothing to do in a healthy cluster", () => {
        assert.equal(planned(statusWith({})), "There is nothing that this command can repair.");
    });

    it("restores what the host has a copy of, and names the rest", () => {
        const w1 = answer(joined, "changed\t/etc/a\trestorable", "new\t/etc/b", "changed\t/usr/bin/kubelet");
        assert.match(
            planned(statusWith({ w1 })),
            /restores \/etc\/a\n.*cannot repair.*\/etc\/b was added.*kubelet was changed/s,
        );
        assert.doesNotMatch(planned(statusWith({ w1 })), /restores \/(etc\/b|usr)|\/etc\/a was/);
    });

    it("restores no manifest after an upgrade by hand", () => {
        const m2 = healthy("changed\t/etc/kubernetes/manifests/etcd.yaml\trestorable", "changed\t/usr/bin/kubeadm");
        assert.match(planned(statusWith({ m2 })), /^There is nothing/);
    });

    it("gives a Node what it lacks, and leaves the taints and cordons of others", () => {
        const m3 = ["node", "m3", "v1.37.2", "cordoned", "", "mine:NoSchedule", "Ready"].join("\t");
        assert.match(
            planned(statusWith({}, [...listed.slice(0, 2), m3, listed[3]])),
            /role of a master\n.*the taint node-role.*cannot repair.*'kubectl taint node m3 mine:NoSchedule-'.*'kubectl uncordon m3'/s,
        );
    });

    it("warns before it taints the last nodes that take pods", () => {
        const untainted = (changes, ...more) => {
            const m1 = healthy(node("m1"), node("m2"), node("m3"), ...more);
            const hosts = { lb: answer(joined), m1, m2: healthy(), m3: healthy(), w1: answer(joined) };
            const [status, problems] = examined(hosts, changes);
            return `${problems.get("m1")[0].advice}\n${planned(status)}`;
        };
        const warning = /only if your pods tolerate.*Warning: .*no node for pods.* m1, m2, m3, .*'taints: \[\]'/s;
        assert.match(untainted({ workers: [] }), warning);
        assert.match(untainted({}, node("w1", "mine:NoSchedule")), warning);
        assert.doesNotMatch(untainted({}, node("w1")), /tolerat/);
        assert.doesNotMatch(untainted({ workers: [] }, node("unlisted")), /tolerat/);
    });

    it("lets load balancers use a master that takes pods, unless the user has excluded it", () => {
        const label = "node.kubernetes.io/exclude-from-external-load-balancers";
        const removes = (managers: string, ofEntry: object) => {
            const masters = smallCluster().masters.map((master) => ({ ...master, ...ofEntry }));
            const m1 = healthy(node("m1"), `node-detail\tm1\t\t\t\t\t${managers}`, ...listed.slice(1));
            const hosts = { lb: answer(joined), m1, m2: healthy(), m3: healthy(), w1: answer(joined) };
            return planned(examined(hosts, { masters })[0]).includes(`m1:\n  removes the label ${label}`);
        };
        assert.ok(removes("kubeadm ", { taints: [] }));
        assert.ok(!removes("kubeadm ", {}));
        assert.ok(!removes("kubeadm ", { taints: [], labels: { [label]: "" } }));
        assert.ok(!removes("kubectl-label ", { taints: [] }));
        assert.ok(!removes("", { taints: [] }));
    });

    it("rebuilds a member only by name, with a quorum, and on a fit host", () => {
        const down = (...lines) => answer(joined, "fact\tetcd-health\t", ...lines);
        const rebuilds = (hosts, ...names) => /^ +rebuilds/m.test(planned(statusWith(hosts), ...names));
        assert.ok(rebuilds({ m3: down() }, "m3"));
        assert.ok(!rebuilds({ m3: down() }));
        assert.match(planned(statusWith({ m3: down() })), /cannot repair.*'npm run repair -- m3 --stack prod'/s);
        assert.ok(!rebuilds({ m1: down(), m2: down(), m3: down() }, "m3"));
        assert.ok(!rebuilds({ m3: down("trouble\tred\tits disk is full") }, "m3"));
    });

    it("does not say that it cannot repair what follows from a master that is down", () => {
        const lb = answer(
            joined,
            "fact\tbackends\t192.0.2.11:6443 192.0.2.12:6443",
            "fact\tbackends-down\t192.0.2.12:6443",
            "fact\tstopped\tkubeadm-ha-load-balancer",
        );
        const m2 = answer(joined, "fact\tstopped\tkubelet", "fact\tetcd-health\t", "fact\tapi-server\t000");
        assert.doesNotMatch(planned(statusWith({ lb, m2 }), "m2", "lb"), /cannot repair/);
        assert.doesNotMatch(planned(statusWith({ lb, m2 })), /cannot repair/);
        assert.match(planned(statusWith({ lb, m2 }), "lb"), /cannot repair.*no ready API server at 192.0.2.12/s);
    });

    it("begins with the master that is down", () => {
        const hosts = { m2: healthy("changed\t/etc/a\trestorable"), m3: healthy("fact\tstopped\tkubelet") };
        assert.match(planned(statusWith(hosts)), /m3:.*m2:/s);
    });

    it("leaves a flannel alone that has started after the Nodes were listed", () => {
        const flannel = ["workload\taddon\tDaemonSet\tkube-flannel\tkube-flannel-ds\t4\t4", "fact\tpod-network\tread"];
        const nodes = [...listed, "node-detail\tw1\t\t\t2027-01-01T00:00:00Z", ...flannel];
        const restarts = (seconds) => {
            const since = `fact\tflannel-since\t${Date.parse("2027-01-01T00:00:00Z") / 1000 + seconds}`;
            const w1 = answer(joined, since, "fact\tflannel-range\t10.244.3.1/24");
            return /restarts its pods/.test(planned(statusWith({ w1 }, nodes)));
        };
        assert.deepEqual([restarts(20), restarts(-20)], [false, true]);
    });

    it("finds a pod network that is older than its Node", () => {
        const flannel = ["workload\taddon\tDaemonSet\tkube-flannel\tkube-flannel-ds\t4\t4", "fact\tpod-network\tread"];
        const restarts = (annotation, bridge) => {
            const w1 = answer(joined, "fact\tflannel-range\t10.244.3.1/24", `fact\tbridge-range\t${bridge}`);
            const nodes = [...listed, `node-detail\tw1\t${annotation}\t`, ...flannel];
            return /restarts its pods/.test(planned(statusWith({ w1 }, nodes)));
        };
        const known = "flannel.alpha.coreos.com/backend-type";
        assert.deepEqual(
            [
                restarts(known, "10.244.3.1/24"),
                restarts(known, ""),
                restarts("", "10.244.3.1/24"),
                restarts(known, "10.244.1.1/24"),
            ],
            [false, false, true, true],
        );
    });
});
