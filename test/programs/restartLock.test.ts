import { strict as assert } from "node:assert";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { HostFolder } from "../support/hostFolder";
import { LoopbackEtcd } from "../support/loopbackEtcd";

const names = ["m1", "m2", "m3"];

/** Each test continues from the previous one. */
describe("the lock for restarts, in a real etcd @long", function () {
    this.timeout(200_000);

    const hosts: Record<string, HostFolder> = {};
    const steps: ChildProcess[] = [];
    let etcd: LoopbackEtcd;

    before(async () => {
        for (const name of names) {
            hosts[name] = new HostFolder();
            hosts[name].write("etc/kubeadm-ha/host.conf", `NODE_NAME='${name}'\n`);
        }
        etcd = new LoopbackEtcd(hosts.m1.path);
        await etcd.start(names, []);
        for (const name of names) {
            const { clientUrl } = etcd.members[name];
            hosts[name].write("etc/kubernetes/manifests/kube-apiserver.yaml", `    - --etcd-servers=${clientUrl}\n`);
            const health = `within 120 "${etcd.programs}/etcdctl" --endpoints ${clientUrl} endpoint health --cluster`;
            assert.equal(hosts[name].run(["core/wait"], health).status, 0);
        }
    });
    afterEach(() => {
        for (const step of steps.splice(0)) {
            step.kill("SIGKILL");
        }
    });
    after(async () => {
        await etcd.kill();
        for (const host of Object.values(hosts)) {
            host.remove();
        }
    });

    /** Starts a step that takes the lock, and releases it when its stdin ends. */
    function start(name: string, last = ":") {
        const script = `set -euo pipefail; . "$STEP_LIB/etcd/restart-lock.sh"; rm -f "$held_lock"
            (hold_restart_lock); hold_restart_lock
            if [ -e "$held_lock" ]; then echo holds; else echo "goes on"; fi
            cat; ${last}; release_restart_lock`;
        const env = { ...process.env, ...hosts[name].environment, no_proxy: "*" };
        const step = spawn("bash", ["--norc", "-c", script], { env });
        steps.push(step);
        const firstOf = async (stream) => `${await once(stream, "data")}`.trim();
        return { step, outcome: firstOf(step.stdout), said: firstOf(step.stderr) };
    }

    async function release({ step }: ReturnType<typeof start>) {
        step.stdin.end();
        assert.deepEqual(await once(step, "exit"), [0, null]);
    }

    it("makes a second step wait, and names the first", async () => {
        const first = start("m1");
        assert.equal(await first.outcome, "holds");
        const second = start("m2");
        assert.match(await Promise.race([second.said, second.outcome]), /^m2: waits for the step test on m1,/);
        await release(first);
        assert.equal(await second.outcome, "holds");
        await release(second);
    });

    it("outlasts the step that reboots a host, until that host ends it or takes it again", async () => {
        const run = (name: string, script: string) =>
            hosts[name].run(["etcd/restart-lock"], script, { env: { no_proxy: "*" } });
        const reboot = async () => {
            const patch = start("m1", "keep_lock_for_reboot");
            assert.equal(await patch.outcome, "holds");
            await release(patch);
        };
        await reboot();
        await reboot();
        assert.equal(run("m3", "end_lock_for_reboot").status, 0);
        const second = start("m2");
        assert.match(await Promise.race([second.said, second.outcome]), /^m2: waits for the reboot of m1,/);
        assert.equal(run("m1", "end_lock_for_reboot").status, 0);
        assert.equal(await second.outcome, "holds");
        await release(second);
    });

    it("lasts while the holder's member is down, and expires when the holder is killed", async () => {
        const first = start("m3");
        await first.outcome;
        await etcd.kill(["m3"]);
        const second = start("m2");
        assert.equal(await Promise.race([second.outcome, sleep(38_000, "waits")]), "waits");
        first.step.kill("SIGKILL");
        assert.equal(await second.outcome, "holds");
    });

    it("does not hold up a host whose member is down, or a cluster without a quorum", async () => {
        assert.equal(await start("m3").outcome, "goes on");
        await etcd.kill(["m2"]);
        assert.equal(await start("m1").outcome, "goes on");
    });
});
