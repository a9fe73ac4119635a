import { strict as assert } from "node:assert";
import { judgePlan } from "../../cli/checkPlan/judgement";
import type { ClusterConfig } from "../../config/schema/cluster";
import { StandInCluster } from "../support/engine/standInCluster";

const names: Record<string, string> = { "127.0.0.11": "m1", "127.0.0.21": "w1", "127.0.0.22": "w2" };

describe("a rollback, with the engine @long", function () {
    this.timeout(600_000);
    this.bail(true);

    let cluster: StandInCluster;

    function configure(kubernetesVersion: string, upgrade: ClusterConfig["upgrade"] = {}): void {
        cluster.configure(cluster.config({ kubernetesVersion, upgrade, runner: "command" }, ["m1"], ["w1", "w2"]));
    }

    /** Also returns the steps that change the cluster, in their order. */
    function up(...options: string[]) {
        const before = cluster.hosts.commands().length;
        const run = cluster.stack.up(...options);
        const steps = cluster.hosts
            .commands()
            .slice(before)
            .flatMap((line) => {
                const [, address, step] =
                    /^(\S+) .*\/step (\w+-rollback|follow-addons|maintain|snapshot \w+)/.exec(line) ?? [];
                return step ? `${names[address]} ${step}` : [];
            });
        return { ...run, steps };
    }

    const beginning = ["m1 rehearse-rollback", "m1 begin-rollback"];

    /** Source: hosts/status/status.sh and nodes.template */
    const needingSnapshot = [
        ...["membership\tjoined", "api-server\t200", "endpoint\t200", "nodes\tlisted"].map((one) => `fact\t${one}`),
        ...['etcd-health\t{"health":"true"}', "etcd_server_has_leader\t1", "snapshot-needed\tyes"].map(
            (one) => `fact\t${one}`,
        ),
        ...["m1", "w1", "w2"].map((name) => `node\t${name}\tv1.37.2\t\t\t\tReady`),
        "",
    ].join("\n");

    before(async () => {
        cluster = await StandInCluster.start("rollback");
        cluster.hosts.answer("127.0.0.11", "from=1.36.3\n");
        for (const version of ["1.36.3", "1.37.2"]) {
            configure(version);
            cluster.stack.upOrThrow("--skip-preview");
        }
        configure("1.36.3", { rollBackFrom: "1.37.2" });
    });
    after(() => cluster?.remove());

    it("passes check-plan, which gives its order", () => {
        const { passes, words } = judgePlan(cluster.stack.planFile(), {});
        assert.ok(passes, words);
        assert.match(words, /Kubernetes 1\.37\.2 to 1\.36\.3 is a rollback: .*the workers .*the masters/);
    });

    it("does not begin with --target", () => {
        const { output, steps } = up("--target", "**-m1-host**");
        assert.doesNotMatch(output, /Duplicate|integrity/);
        assert.deepEqual(steps, []);
    });

    it("changes no node if the rehearsal fails", () => {
        cluster.hosts.runWith(`cat >/dev/null
            case $SSH_ORIGINAL_COMMAND in
                *rehearse-rollback*) echo 'would lose something' >&2; exit 1 ;;
                *begin-rollback* | *maintain* | *follow-addons*) echo 'goes on' >&2 ;;
            esac`);
        const { status, output } = up("--continue-on-error");
        cluster.hosts.thaw();
        assert.notEqual(status, 0);
        assert.match(output, /The rollback has stopped on m1:\s+.*would lose something/);
        assert.doesNotMatch(output, /goes on|unhandled|is back on/);
    });

    it("begins with a worker that is not Ready, and changes no other node if that fails", () => {
        // Source: AnyMaster.list, and the fields of components/workloads/objects.ts
        cluster.hosts.runWith(`word=$(sed -n 's/^{range .items...}\\([^{]*\\).*/\\1/p')
            line="\${SSH_CONNECTION% *} $SSH_ORIGINAL_COMMAND"
            echo "$line" | cut -d' ' -f3- >>"\${0%/*}/commands"
            case $line in
                *'get nodes --output'*) printf '%s\\tw1\\tTrue\\n%s\\tw2\\tUnknown\\n' "$word" "$word" ;;
                *127.0.0.22*'/step maintain'*) exit 1 ;;
            esac`);
        const { output, steps } = up("--continue-on-error");
        cluster.hosts.thaw();
        assert.deepEqual(steps, [...beginning, "m1 follow-addons", "w2 maintain"], output);
    });

    it("changes no master if the user's command fails after the last worker", () => {
        cluster.hosts.answer("127.0.0.22", "from=1.37.2\n");
        configure("1.36.3", { rollBackFrom: "1.37.2", after: 'test "$NODE" != w2' });
        const { status, output, steps } = up("--continue-on-error");
        assert.notEqual(status, 0);
        assert.deepEqual(steps, [...beginning, "w1 maintain", "w2 maintain"], output);
    });

    it("continues, and then plans nothing", () => {
        configure("1.36.3", { rollBackFrom: "1.37.2" });
        const { status, output, steps } = up();
        assert.equal(status, 0, output);
        assert.deepEqual(steps, [...beginning, "m1 maintain"]);
        assert.match(output, /The cluster is back on Kubernetes 1\.36\.3\. Remove upgrade\.rollBackFrom/);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("has the usual order in the next upgrade, ends it with a snapshot, and then refuses the setting that is left over", () => {
        configure("1.37.2", { rollBackFrom: "1.37.2" });
        cluster.hosts.answer("127.0.0.11", `from=1.36.3\n${needingSnapshot}`);
        cluster.hosts.runWith(`cat >/dev/null
            case $SSH_ORIGINAL_COMMAND in *snapshot*) echo 'is full' >&2; exit 1 ;; esac
            echo "\${SSH_CONNECTION% *} $SSH_ORIGINAL_COMMAND" | cut -d' ' -f3- >>"\${0%/*}/commands"; echo from=1.36.3`);
        const { output, steps } = up();
        cluster.hosts.thaw();
        assert.deepEqual(steps, ["m1 maintain", "m1 follow-addons", "w1 maintain", "w2 maintain"], output);
        assert.match(output, /a new one has failed on m1:\s+.*is full/);

        // The upgrade is complete only with its snapshot.
        const again = up("--skip-preview");
        cluster.hosts.answer("127.0.0.11", "from=1.36.3\n");
        assert.deepEqual([again.status, again.steps], [0, ["m1 snapshot store"]], again.output);
        assert.doesNotMatch(again.output, /its last snapshot/);
        configure("1.36.3", { rollBackFrom: "1.37.2" });
        assert.throws(() => cluster.stack.planAsDiff(), /rollBackFrom is left over/);
    });

    it("runs the steps of all nodes when an unfinished rollback is reverted, which uses the setting up", () => {
        for (const upgrade of [{}, { rollBackFrom: "1.37.2" }]) {
            configure("1.37.2", upgrade);
            cluster.stack.upOrThrow("--skip-preview");
        }
        // The state then has no trace of a node's step, as after a killed engine.
        cluster.hosts.runWith("cat >/dev/null; case $SSH_ORIGINAL_COMMAND in *begin-rollback*) exit 1 ;; esac");
        configure("1.36.3", { rollBackFrom: "1.37.2" });
        assert.match(up().output, /The rollback has stopped/);
        cluster.hosts.thaw();

        configure("1.37.2");
        const { output, steps } = up();
        assert.deepEqual(steps, ["m1 maintain", "m1 follow-addons", "w1 maintain", "w2 maintain"], output);
        assert.deepEqual(cluster.stack.plan(), []);
        configure("1.36.3", { rollBackFrom: "1.37.2" });
        assert.throws(() => cluster.stack.planAsDiff(), /rollBackFrom is left over/);
    });

    it("owes a snapshot that has failed, also if its run has restarted no host", () => {
        cluster.configure(cluster.config({ retainDataDays: 3, runner: "command" }, ["m1"], ["w1", "w2"]));
        cluster.hosts.answer("127.0.0.11", needingSnapshot);
        cluster.hosts.runWith("cat >/dev/null; case $SSH_ORIGINAL_COMMAND in */step\\ snapshot*) exit 1 ;; esac");
        assert.match(up().output, /a new one has failed on m1/);
        cluster.hosts.thaw();
        assert.deepEqual(up().steps, ["m1 snapshot store"]);
    });
});
