import { strict as assert } from "node:assert";
import { assertRefused, assertRuns } from "../support/steps/checks";
import { external, stacked, versions } from "../support/steps/configs";
import { repair } from "../support/steps/repair";
import { onExternal, oneMaster, onStacked, situation, threeMembers } from "../support/steps/situations";
import { commandStep, stepsOf } from "../support/steps/steps";

const manifests = "/etc/kubernetes/manifests";
const [etcd, scheduler] = [`${manifests}/etcd.yaml`, `${manifests}/kube-scheduler.yaml`];
const kubelet = "/var/lib/kubelet/config.yaml";
const containerd = "/etc/containerd/kubeadm-ha.toml";

const withSetting = stepsOf({ ...stacked(), kubeadm: { kubeletConfiguration: { maxPods: 99 } } });
const withPause = stepsOf(stacked({ hosts: { w1: { paused: true } } }));
const upgraded = stepsOf(stacked({ version: versions.new }));

/** The simulated member always uses the first folder. So the tests check which folder its pod has. */
const move = (cluster, host = "m1") =>
    cluster.shell(host, `cp -a /var/lib/etcd /var/lib/etcd-moved; sed -i '/ path: /s/$/-moved/' ${etcd}; settle`);
const edit = (cluster, ...files) => cluster.shell("m1", `echo '# mine' | tee -a ${files.join(" ")}; settle`);
const accept = (cluster) => cluster.run(commandStep("m1", "accept-changes"));
const processes = (cluster) =>
    ["services", "pods"].flatMap((folder) => cluster.list(folder).map((name) => cluster.read(`${folder}/${name}`)));
const has = (cluster, file) => cluster.shell("m1", `cat ${file}`);

/** Leaves what accept-changes of 0.5.0 leaves: a record with the present files, and its log. */
async function acceptAsReleased(cluster) {
    await accept(cluster);
    cluster.shell("m1", "rm -f /var/lib/kubeadm-ha/{format,settings-accepted,settings-applied}");
}

const ways = { "not accepted": async () => {}, accepted: accept, "accepted with 0.5.0": acceptAsReleased };
const namesBothFolders =
    /etcd has its data in \S+\/etcd-moved, and would be started on \S+\/var\/lib\/etcd,.*keep-etcd-folder/s;

describe("etcd's folder that was moved by hand", function () {
    this.timeout(300_000);
    const moved = situation(oneMaster, move);

    it("stops a repair, until both names lead to the same data", async () => {
        const cluster = await moved();
        await assertRefused(cluster, [repair("m1", { SETTINGS: etcd })], namesBothFolders);
        // A link is the nearest thing to a bind mount that needs no root.
        cluster.shell("m1", `cd /usr/local/bin; echo 'rmdir "$3" && ln -s "$2" "$3"' >mount; chmod +x mount`);
        assert.match(await cluster.run(commandStep("m1", "keep-etcd-folder")), /keeps the former data in/);
        assert.match(await cluster.run(commandStep("m1", "keep-etcd-folder")), /has no data of etcd outside/);
        await cluster.run(repair("m1", { SETTINGS: etcd }));
        cluster.shell("m1", "rm /var/lib/etcd"); // the next test would write through it
        assert.doesNotMatch(cluster.read("pods/m1.etcd"), /moved/);
    });

    it("stops a repair also if only the running container tells of it", async () => {
        const cluster = await moved();
        cluster.shell("m1", `systemctl stop kubelet; rm ${etcd}`);
        assert.match((await cluster.attempt(repair("m1", { SETTINGS: etcd }))).stderr, namesBothFolders);
    });

    for (const [way, record] of Object.entries(ways)) {
        it(`stops new settings before any master is changed, ${way}`, async () => {
            const cluster = await moved();
            await record(cluster);
            const before = processes(cluster);
            for (const step of withSetting("m1", "prepare", "maintain")) {
                assert.match((await cluster.attempt(step)).stderr, namesBothFolders);
            }
            assert.deepEqual(processes(cluster), before);
        });
    }

    it("stops a snapshot, with the same advice", async () =>
        assertRefused(await moved(), [commandStep("m1", "snapshot")], /has its data in \S+-moved.*keep-etcd-folder/s));

    it("stops an upgrade before any master is changed", async () => {
        const cluster = await moved();
        for (const step of upgraded("m1", "prepare", "stage")) {
            assert.match((await cluster.attempt(step)).stderr, namesBothFolders, step.name);
        }
        assertRuns(cluster, "m1", versions.old);
        assert.deepEqual(cluster.cordons, []);
    });

    it("stops new settings of an external member", async () => {
        const cluster = await threeMembers();
        move(cluster, "e1");
        const [prepare, maintain] = stepsOf(external({ etcdVersion: "3.6.11-0" }))("e1", "prepare", "maintain-etcd");
        await cluster.run(prepare);
        assert.match((await cluster.attempt(maintain)).stderr, namesBothFolders);
        assert.match((await cluster.attempt(onExternal("e1", "maintain-etcd")[0])).stderr, namesBothFolders);
    });

    it("stays when an interrupted change is rolled back", async () => {
        const cluster = await oneMaster();
        cluster.shell(
            "m1",
            `install -D -t /var/lib/kubeadm-ha/before-change/manifests ${manifests}/*; rm ${scheduler}`,
        );
        move(cluster);
        assert.match(await cluster.run(...onStacked("m1", "prepare")), /restores the previous settings/);
        assert.match(cluster.read("pods/m1.etcd"), /moved/);
        assert.ok(cluster.list("pods").includes("m1.kube-scheduler"));
    });
});

describe("edits by hand on a master", function () {
    this.timeout(300_000);

    for (const [way, record] of Object.entries(ways)) {
        it(`survive an update and a pause, and new settings name and keep them, ${way}`, async () => {
            const cluster = await oneMaster();
            const files = [scheduler, kubelet, containerd];
            edit(cluster, ...files);
            await record(cluster);
            const before = processes(cluster);
            await cluster.run(...onStacked("m1", "prepare", "maintain"), ...withPause("m1", "maintain"));
            assert.deepEqual(processes(cluster), before);
            assert.deepEqual(
                files.filter((file) => !has(cluster, file).includes("# mine")),
                [],
            );

            const said = await cluster.run(...withSetting("m1", "prepare"));
            assert.doesNotMatch(said, /kube-apiserver/);
            await cluster.run(...withSetting("m1", "maintain"));
            for (const file of files) {
                const copy = new RegExp(`this run reverts \\w+ edit by hand of \\S+${file}; a copy is in (\\S+)`).exec(
                    said,
                );
                assert.ok(copy, said);
                assert.match(cluster.host("m1").read(copy[1].replace(cluster.host("m1").path, "")), /# mine/);
                assert.doesNotMatch(has(cluster, file), /# mine/);
            }
        });
    }

    it("in the units and kernel settings of kubeadm-ha stay, until these get other content", async () => {
        const cluster = await oneMaster();
        const timer = "/etc/systemd/system/kubeadm-ha-snapshot.timer";
        const others = ["/etc/sysctl.d/90-kubeadm-ha.conf", "/etc/systemd/system/kubeadm-ha-shutdown.service"];
        const edited = () => [timer, ...others].filter((file) => has(cluster, file).includes("# mine"));
        edit(cluster, timer, ...others);
        await accept(cluster);
        await cluster.run(...onStacked("m1", "prepare"));
        assert.deepEqual(edited(), [timer, ...others]);
        const said = await cluster.run(...stepsOf({ ...stacked(), snapshots: { intervalHours: 3 } })("m1", "prepare"));
        assert.match(said, /has reverted the edit by hand of \S+\.timer; a copy is in/);
        assert.deepEqual(edited(), others);
    });

    it("survive new settings that are taken back before they are applied", async () => {
        const cluster = await oneMaster();
        edit(cluster, scheduler);
        await cluster.run(
            ...withSetting("m1", "prepare"),
            ...onStacked("m1", "prepare"),
            ...withPause("m1", "maintain"),
        );
        assert.match(has(cluster, scheduler), /# mine/);
    });

    it("are named and kept also if they follow a killed step", async () => {
        const cluster = await oneMaster();
        await cluster.interrupt(onStacked("m1", "prepare")[0], /sysctl/);
        edit(cluster, scheduler);
        const said = await cluster.run(...withSetting("m1", "prepare"));
        assert.match(said, /reverts any edit by hand of \S+kube-scheduler\.yaml; a copy is in/);
    });

    it("are kept if 0.5.0 has accepted them, also after a failed migration", async () => {
        for (const left of ["rm settings-accepted", ": | tee settings-accepted >settings-accepted.guessed"]) {
            const cluster = await oneMaster();
            edit(cluster, scheduler);
            await accept(cluster);
            cluster.shell(
                "m1",
                `cd /var/lib/kubeadm-ha/; rm -r format settings-edited; ${left}; touch -d 2000-01-01 ${scheduler}`,
            );
            assert.match(
                await cluster.run(...withSetting("m1", "prepare")),
                /reverts any edit by hand of \S+kube-scheduler\.yaml; a copy is in/,
            );
        }
    });

    it("do not hide a setting that an earlier version has not applied", async () => {
        const cluster = await oneMaster();
        edit(cluster, scheduler);
        await accept(cluster);
        cluster.shell(
            "m1",
            "rm -f /var/lib/kubeadm-ha/{format,settings-accepted} /var/log/kubeadm-ha/accept-changes.log",
        );
        await cluster.run(...onStacked("m1", "prepare", "maintain"));
        assert.doesNotMatch(has(cluster, scheduler), /# mine/);
    });
});

describe("a repair of the control plane", function () {
    this.timeout(300_000);

    it("does not lower etcd's version", async () => {
        const cluster = await oneMaster();
        cluster.shell("m1", `sed -i 's/etcd:.*/etcd:3.6.99-0/' ${etcd}; settle`);
        await assertRefused(cluster, [repair("m1", { SETTINGS: etcd })], /etcd 3\.6\.99 has run.*accept-changes/s);
    });

    it("puts the edited files back if the control plane does not work without them", async () => {
        const cluster = await oneMaster();
        const kubeconfig = "/etc/kubernetes/scheduler.conf";
        edit(cluster, scheduler);
        const wrapper = `#!/bin/sh
            "$SANDBOX/bin/\${0##*/}" "$@" || exit
            grep -qs "# mine" ${scheduler} || rm -f "$SANDBOX/cluster/pods/m1.kube-scheduler"`;
        cluster.shell(
            "m1",
            `sed -i s/6443/6444/ ${kubeconfig}; cd /usr/local/bin; echo '${wrapper}' | tee settle >systemctl; chmod +x settle systemctl
            sed -i '1a [[ $* != *"--state exited"* ]] || exit 0' crictl`,
        );
        const { stderr } = await cluster.attempt(repair("m1", { SETTINGS: `${scheduler} ${kubeconfig}` }));
        assert.match(stderr, /the previous manifests are restored/);
        assert.match(cluster.read("pods/m1.kube-scheduler"), /# mine/);
        assert.match(has(cluster, kubeconfig), /6444/);
    });
});
