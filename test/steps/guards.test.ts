import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stacked, versions } from "../support/steps/configs";
import { afterSteps, emptyHosts, oneMaster, onStacked, preparedMaster } from "../support/steps/situations";
import { stepsOf } from "../support/steps/steps";

describe("prepare: what check would find", () => {
    it("is printed for a host that will join, and not for a node", async () => {
        const cluster = await oneMaster();
        cluster.shell("w1", "mkdir -p /etc/cni/net.d && touch /etc/cni/net.d/87-podman.conflist");
        const said = await cluster.run(...onStacked("w1", "prepare"));
        assert.match(said, /^yellow\t.*87-podman.conflist\t/m);
        assert.match(said, /^w1: warning: .*87-podman.conflist/m);
        assert.equal((await cluster.attempt(...onStacked("m1", "prepare"))).stdout, "");
    });

    it("refuses a bundle for another architecture before anything is installed", async () => {
        const cluster = await emptyHosts();
        const file = join(cluster.host("w1").path, `../bundles/${versions.old}/bin/kubeadm`);
        const program = readFileSync(file);
        writeFileSync(
            file,
            Buffer.from(`7f454c46${"00".repeat(14)}${process.arch === "x64" ? "b700" : "3e00"}`, "hex"),
        );
        const { stderr } = await cluster
            .attempt(...onStacked("w1", "prepare"))
            .finally(() => writeFileSync(file, program));
        assert.match(stderr, /the bundle is for a(rm|md)64, and this host is a(md|rm)64/);
        assert.ok(!cluster.host("w1").has("usr/local/bin"));
    });
});

describe("a bundle of another version of Kubernetes", () => {
    const withOldBundle = stepsOf({ ...stacked(), kubernetesVersion: versions.new });
    const refusal = /has Kubernetes 1\.36\.3, but kubernetesVersion is 1\.37\.2/;

    for (const [title, given] of Object.entries({ "a new host": emptyHosts, "a prepared host": preparedMaster })) {
        it(`is refused by ${title}`, async () => {
            const cluster = await given();
            assert.match((await cluster.attempt(...withOldBundle("m1", "prepare"))).stderr, refusal);
            await cluster.run(...stepsOf(stacked({ version: versions.new }))("m1", "prepare"));
        });
    }

    it("is refused before an upgrade changes a node, which can be taken back", async () => {
        const cluster = await oneMaster();
        await cluster.run(...withOldBundle("m1", "prepare"));
        assert.match((await cluster.attempt(...withOldBundle("m1", "stage"))).stderr, refusal);
        await cluster.run(...onStacked("m1", "prepare"));
        assert.ok(!cluster.host("m1").has("usr/local/lib/kubeadm-ha-staged"));
    });
});

describe("an API server without NodeRestriction", () => {
    const manifest = "etc/kubernetes/manifests/kube-apiserver.yaml";
    const granted = afterSteps(oneMaster, onStacked("m1", "grant-access"));
    const extraArgs = [{ name: "enable-admission-plugins", value: "NodeRestriction,PodNodeSelector" }];
    const withPlugin = stepsOf({ ...stacked(), kubeadm: { clusterConfiguration: { apiServer: { extraArgs } } } });
    const plugins = (cluster) => /admission-plugins=(.*)/.exec(cluster.host("m1").read(manifest))?.[1];

    async function runningWithout(situation) {
        const cluster = await situation();
        cluster.shell("m1", `echo '    - --enable-admission-plugins=PodNodeSelector' >>/${manifest}; settle`);
        await cluster.run(...withPlugin("m1", "prepare"));
        return cluster;
    }

    /** As a patch would. */
    const wantWithout = (cluster) => cluster.shell("m1", "sed -i s/NodeRestriction,// /etc/kubeadm-ha/kubeadm.yaml");

    it("does not block its repair", async () => {
        const cluster = await runningWithout(granted);
        await cluster.run(...withPlugin("m1", "grant-access"));
        assert.equal(plugins(cluster), "PodNodeSelector");
        await cluster.run(...withPlugin("m1", "maintain"));
        assert.equal(plugins(cluster), "NodeRestriction,PodNodeSelector");
    });

    it("is repaired before a new cluster gets its rules, because no maintain follows there", async () => {
        const cluster = await runningWithout(oneMaster);
        await cluster.run(...withPlugin("m1", "grant-access"));
        assert.equal(plugins(cluster), "NodeRestriction,PodNodeSelector");
    });

    it("gets no rules while the wanted settings lack it, too", async () => {
        const cluster = await runningWithout(oneMaster);
        wantWithout(cluster);
        assert.match(
            (await cluster.attempt(...withPlugin("m1", "grant-access"))).stderr,
            /would run without the admission/,
        );
        assert.equal(cluster.read("administrators"), "");
    });

    it("is not rolled out", async () => {
        const cluster = await granted();
        await cluster.run(...withPlugin("m1", "prepare"));
        wantWithout(cluster);
        assert.match(
            (await cluster.attempt(...withPlugin("m1", "maintain"))).stderr,
            /would run without the admission/,
        );
        assert.equal(plugins(cluster), undefined);
    });

    it("is not rolled out by an upgrade", async () => {
        const cluster = await granted();
        const upgraded = stepsOf(stacked({ version: versions.new }));
        await cluster.run(...upgraded("m1", "prepare", "stage"));
        // The stand-in for kubeadm reads no patches, but finds the argument anywhere in its configuration.
        cluster.shell("m1", "sed -i '2a # enable-admission-plugins value: Priority' /etc/kubeadm-ha/kubeadm.yaml");
        assert.match((await cluster.attempt(...upgraded("m1", "maintain"))).stderr, /would run without the admission/);
        assert.deepEqual([plugins(cluster), cluster.cordons], [undefined, []]);
    });
});

describe("settings that cannot change", () => {
    it("include a master's address, which identifies its etcd member", async () => {
        const moved = stepsOf(stacked({ hosts: { m1: { nodeIp: "192.0.2.99" } } }));
        const message =
            /address of this host cannot be changed: .* 192\.0\.2\.11, .* says 192\.0\.2\.99.*set 'nodeIp: /s;
        await assert.rejects((await oneMaster()).run(...moved("m1", "prepare")), message);
    });
});
