import { strict as assert } from "node:assert";
import type { ClusterConfig } from "../../config/schema/cluster";
import { StandInCluster } from "../support/engine/standInCluster";

describe("Pulumi package @long", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("package", "test/support/packageProgram");
    });
    after(() => cluster?.remove());

    it("reports mistakes with the path of the property", () => {
        const { masters, ...others } = cluster.config();
        const misspelt = masters.map((master) => ({ ...master, labls: {} })) as ClusterConfig["masters"];
        cluster.configure({ ...others, masters: misspelt });
        const { status, output } = cluster.stack.pulumi(["preview", "--non-interactive", "--color", "never"]);
        assert.notEqual(status, 0);
        assert.match(output, /property masters\[0\]\.labls with value \{\} has a problem: .*did you mean labels/);
    });

    it("plans a cluster on machines whose addresses are not known yet", () => {
        cluster.configure(cluster.config({ workers: [{ ...cluster.config().workers[0], instance: "a" }] }));
        const plan = cluster.stack.planAsDiff();
        for (const name of ["m1-machine", "prod-first-master-found", "prod-m3-join", "prod-w1-join"]) {
            assert.ok(plan.includes(`::${name}]`), `${name} is not in ${plan}`);
        }
        assert.match(plan, /masters\[0\]\.host.* are not known yet/);
    });

    it("creates machines and cluster in one run, and removes a node before its machine", () => {
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.configure(cluster.config({}, ["m1", "m2", "m3"], []));
        cluster.hosts.runWith("cat >/dev/null; case $SSH_ORIGINAL_COMMAND in *persistentvolumes*) exit 1 ;; esac");
        for (const _ of [1, 2]) {
            assert.throws(() => cluster.stack.upOrThrow(), /local volumes there, which cannot be listed/);
        }
        cluster.hosts.thaw();
        const { output } = cluster.stack.upOrThrow();
        assert.deepEqual(cluster.hosts.stepsOn("127.0.0.21").slice(-2), ["leave", "reset"]);
        // They run when this resource is deleted.
        assert.ok(output.indexOf("prod-w1-record deleted") > 0, output);
        assert.ok(output.indexOf("w1-machine deleted") > output.indexOf("prod-w1-record deleted"), output);
    });

    it("refuses to replace a master's machine", () => {
        assert.throws(
            () => cluster.stack.planFile("--replace", "**::m2-machine"),
            /The machine of m2 \(m2-machine\) is replaced/,
        );
    });

    it("refuses a downgrade in the preview", () => {
        cluster.configure(cluster.config({ kubernetesVersion: "1.36.3" }));
        assert.throws(() => cluster.stack.planAsDiff(), /does not support downgrades/);
        cluster.configure(cluster.config({}, ["m1", "m2", "m3"], []));
    });

    it("follows a component that is renamed, and obeys its options", () => {
        const set = (path: string, value: string) =>
            assert.equal(
                cluster.stack.pulumi(["config", "set", "--path", `kubeadm-ha:options.${path}`, value]).status,
                0,
            );
        set("name", "main");
        set("aliases[0].name", "prod");
        set("patient", "true");
        set("protect", "true");
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.stack.upOrThrow();
        const { resources } = JSON.parse(cluster.stack.export()).deployment;
        const join = resources.find(({ urn }: { urn: string }) => urn.endsWith("::main-m3-join"));
        assert.equal(join.protect, true);
        assert.deepEqual(join.customTimeouts, { create: 7200 });
    });
});
