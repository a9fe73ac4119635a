import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { utimesSync } from "node:fs";
import { join } from "node:path";
import { placesOf } from "../../../components/hostFiles/places";
import { state } from "../../../components/hostReport/askHosts";
import { statusOf } from "../../../components/hostReport/clusterStatus";
import { problemsOf } from "../../../components/hostReport/problems";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("status of regular snapshots, every 6 hours", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder(undefined, state.scripts);
        host.write("etc/kubernetes/manifests/etcd.yaml", "");
        host.write("var/lib/kubeadm-ha/joined", "yes\n");
        host.write("var/lib/kubeadm-ha/snapshots/one.db", "");
        host.write("etc/kubeadm-ha/host.conf", "KUBERNETES_VERSION=1.37.2\n");
        host.write("etc/kubernetes/pki/etcd/ca.crt", "CA");
    });
    after(() => host.remove());

    const hoursAgo = (hours: number): Date => new Date(Date.now() - hours * 3_600_000);

    function descriptionOf(taken: string, other: object = {}): string {
        const cas = createHash("sha256").update("CA").digest("hex").slice(0, 16);
        const values = { taken, size: 0, kubernetes: "1.37.1", members: "m1", cas, ...other };
        return Object.entries(values)
            .map(([key, value]) => `${key}=${value}\n`)
            .join("");
    }

    /** @param ages in hours. @param shell changes the stand-ins */
    function findings(ages: { joined?: number; timer?: number; snapshot?: number }, shell = "", other = {}): string[] {
        const { joined = 100, timer = 100, snapshot } = ages;
        utimesSync(join(host.path, "var/lib/kubeadm-ha/joined"), hoursAgo(joined), hoursAgo(joined));
        const description = snapshot ? descriptionOf(`${hoursAgo(snapshot).toISOString().slice(0, 19)}Z`, other) : "";
        host.write("var/lib/kubeadm-ha/snapshots/one.conf", description);
        // Source: systemd 252, format_timestamp in src/basic/time-util.c, and org.freedesktop.systemd1(5)
        const input = `ROLE=etcd SNAPSHOTS_KEPT=8 SNAPSHOT_HOURS=6 active=active last_run=success
            timeout() { [[ $* == *systemctl* ]] && "\${@:2}"; }
            curl() { case $* in */metrics) echo 'etcd_server_has_leader 1' ;; *) echo '{"health":"true"}' ;; esac; }
            systemctl() {
                case $* in
                    *ActiveEnterTimestamp*) date --date ${hoursAgo(timer).toISOString()} '+%a %F %T %Z' ;;
                    *Result*) echo "$last_run" | grep . ;;
                    *) printf 'Id=kubeadm-ha-snapshot.timer\\nActiveState=%s\\nUnitFileState=enabled\\n' "$active" ;;
                esac
            }
            ${shell}`;
        const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
        const plan = planCluster(smallCluster());
        const [, m1] = placesOf(plan);
        const problems = problemsOf(statusOf("prod", plan, [{ ...m1, answer: state.parse(stdout) }])).get("m1") ?? [];
        return problems.map(({ words }) => words).filter((words) => words.includes("snapshot"));
    }

    it("names one that is overdue, or that was never taken", () => {
        const overdue = ["it has taken no snapshot of etcd for more than twice snapshots.intervalHours"];
        assert.deepEqual([findings({ snapshot: 13 }), findings({})], [overdue, overdue]);
    });

    it("expects none yet of a new member, after a boot, or with keep: 0", () => {
        assert.deepEqual(findings({ snapshot: 11 }), []);
        assert.deepEqual(findings({ joined: 5 }), []);
        assert.deepEqual(findings({ timer: 0.1, snapshot: 50 }), []);
        assert.deepEqual(findings({ snapshot: 50 }, "SNAPSHOTS_KEPT=0"), []);
    });

    it("shows only one that can be restored as the last one", () => {
        const lastWith = (other: object) => {
            host.write("var/lib/kubeadm-ha/snapshots/one.conf", descriptionOf("2027-01-04T05:52:00Z", other));
            const input = "ROLE=etcd; timeout() { false; }; curl() { false; }";
            const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
            return /^fact\tsnapshot\t(.+)$/m.exec(stdout)?.[1];
        };
        assert.equal(lastWith({}), "2027-01-04T05:52:00Z");
        for (const other of [{ kubernetes: "1.36.3" }, { cas: "former" }, { size: 1 }, { members: "" }]) {
            assert.equal(lastWith(other), undefined, JSON.stringify(other));
        }
    });

    it("names a fresh one from before a CA rotation", () => {
        assert.deepEqual(findings({ snapshot: 1 }, "", { cas: "former" }), [
            "its last snapshot of etcd cannot be restored, or is unfinished",
        ]);
    });

    it("names a stopped timer and a failed run", () => {
        assert.deepEqual(findings({ snapshot: 1 }, "active=inactive last_run=exit-code"), [
            "kubeadm-ha-snapshot.timer does not run",
            "its last snapshot of etcd has failed",
        ]);
    });

    it("does not take the silence of systemd for a success", () => {
        assert.match(findings({ snapshot: 1 }, "last_run=").join(), /^systemd does not tell whether snapshots/);
    });
});
