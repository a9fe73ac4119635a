import { strict as assert } from "node:assert";
import { dirname, relative } from "node:path";
import { formatsWith } from "../support/formats/fixtures";
import { RecordedHosts } from "../support/formats/recordedHosts";
import { assertConsistsOf } from "../support/steps/checks";
import type { Step } from "../support/steps/steps";

const nodes = ["m1", "w1"];
const all = ["lb", ...nodes];
const unedited = { membership: "joined", faults: [], changes: [] };

/** Their hosts kept no record of their settings, so a run cannot rule out an edit of a file that it replaces. */
const withoutRecord = ["0.1.0", "0.2.0"];

/** A join, a reset, a new key or a restart of the control plane would change some of these. */
const lasting =
    /^\w+\/(etc\/(kubernetes\/|kubeadm-ha\/nginx\.conf)|var\/lib\/(etcd|kubelet\/pki|kubeadm-ha\/snapshots)\/)|^cluster\/(members|nodes|pods)\//;

for (const format of formatsWith("hosts")) {
    describe(`hosts that ${format} has set up`, function () {
        this.timeout(300_000);

        let hosts: RecordedHosts;
        before(() => {
            hosts = new RecordedHosts(format);
        });

        it("show no change by hand", () => {
            for (const name of all) {
                assert.deepEqual(hosts.status(name), unedited, name);
            }
        });

        it("keep their membership, keys, data and control plane in the first run", async () => {
            const { cluster } = hosts;
            const before = lastingFiles();
            assert.match(before.get("m1/etc/kubernetes/pki/ca.key"), /PRIVATE KEY/);
            const onBalancer = await run(hosts.steps("lb", "install-load-balancer", "departures"));
            const onNodes = await run(
                ["prepare", "maintain"].flatMap((step) => nodes.flatMap((name) => hosts.steps(name, step))),
            );
            assertConsistsOf(cluster, ["m1"], nodes);
            assert.ok(!cluster.hadOutage);
            const after = lastingFiles();
            assert.deepEqual(
                [...before.keys()].filter((path) => after.get(path) !== before.get(path)),
                [],
            );
            const doubts = /^.*warning: .* any edit by hand .*$/gm;
            const said = onBalancer + onNodes;
            assert.doesNotMatch(withoutRecord.includes(format) ? said.replaceAll(doubts, "") : said, /warning/);
        });

        it("show no change by hand afterwards", () => {
            for (const name of all) {
                assert.deepEqual(hosts.status(name), unedited, name);
            }
        });

        it("show an edit that is made then", () => {
            const file = "/var/lib/kubelet/config.yaml";
            hosts.cluster.shell("w1", `echo '# mine' >>${file}`);
            assert.deepEqual(hosts.status("w1").changes, [`changed ${file}`]);
        });

        // A removal brings today's scripts, but no new settings of the node.
        it("can leave without a first run", async () => {
            hosts = new RecordedHosts(format);
            await run([...hosts.steps("w1", "leave", "reset"), ...hosts.steps("m1", "reset")]);
            for (const name of nodes) {
                assert.ok(!hosts.cluster.host(name).has("etc/kubernetes/kubelet.conf"), name);
            }
        });

        it("can lose their load balancer without a first run", async () => {
            assert.ok(hosts.cluster.host("lb").has("etc/kubeadm-ha/nginx.conf"));
            assert.match(await run(hosts.steps("lb", "remove-load-balancer")), /is no longer a load balancer/);
            assert.ok(!hosts.cluster.host("lb").has("etc/kubeadm-ha/nginx.conf"));
        });

        async function run(steps: Step[]): Promise<string> {
            let output = "";
            for (const step of steps) {
                output += await hosts.cluster.run(step);
            }
            return output;
        }

        /** Their contents, by path. */
        function lastingFiles(): Map<string, string> {
            const sandbox = dirname(hosts.cluster.host("m1").path);
            const files = Object.values(hosts.cluster.save(all))
                .flatMap((tree) => [...tree])
                .map(([path, { content }]) => [relative(sandbox, path), content] as const);
            return new Map(files.filter(([path]) => lasting.test(path)));
        }
    });
}
