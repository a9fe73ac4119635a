import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

/** Returns how often a new master lists etcd's members before it joins. m4 is a learner in the first answers. */
function questionsAfter(earlier: string[], answersAsLearner: number, probed = ""): number {
    return waitFor(earlier, answersAsLearner, probed).questions;
}

/** `calls` are those of kubeadm, then the options of the remaining join. */
function waitFor(earlier: string[], answersAsLearner: number, probed = "", joinSettings = "") {
    const host = new HostFolder();
    try {
        host.write("run/kubeadm-ha/earlier-masters", earlier.join("\n"));
        host.write("join.yaml", joinSettings);
        const { status, stdout, stderr } = host.run(
            ["etcd/members"],
            `
            . <(sed -n '/^wait_for_earlier_masters()/,/^}/p; /^votes()/,/^}/p; /^prepare_control_plane()/,/^}/p' scripts/steps/join.sh)
            . <(grep '^can_skip_phases()' scripts/steps/join.sh)
            await_other_learner() { :; } # test/steps/slowLearner.test.ts has it
            sleep() { SECONDS=$((SECONDS + 5)); }
            etcdctl() {
                echo "$*" >>asked
                local name learner=false
                for name in m1 m2 m3 m4; do
                    if [ $name = m4 ] && [ "$(wc -l <asked)" -le ${answersAsLearner} ]; then learner=true; fi
                    echo "id-$name, started, $name, https://$name:2380, https://$name:2379, $learner"
                done
            }
            run() { echo "$1 $2 $3 $4"; }
            join=() join_settings=join.yaml etcd_folder_check=none
            touch asked
            probed_members="${probed}"
            wait_for_earlier_masters
            echo "\${join[*]}"`,
        );
        assert.equal(status, 0, stderr);
        return { questions: host.read("asked").split("\n").length - 1, calls: stdout.trim().split("\n") };
    } finally {
        host.remove();
    }
}

describe("a master that joins after others", () => {
    it("asks etcd once if all of them vote", () => {
        assert.equal(questionsAfter(["m1", "m2", "m3"], 1), 1);
    });

    it("does not ask about a member that it has just found to vote", () => {
        assert.equal(questionsAfter(["m1"], 1, "id-m1 m1 voter https://m1:2380 https://m1:2379 healthy"), 0);
    });

    it("asks again until the last one votes", () => {
        assert.equal(questionsAfter(["m1", "m2", "m3", "m4"], 3), 4);
    });

    it("checks and writes its files while it waits, unless the user skips phases", () => {
        assert.deepEqual(waitFor(["m4"], 1).calls, [
            "kubeadm join phase preflight",
            "kubeadm join phase control-plane-prepare",
            "--skip-phases=preflight,control-plane-prepare",
        ]);
        assert.deepEqual(waitFor(["m4"], 1, "", "skipPhases:\n  - preflight\n").calls, [""]);
        assert.deepEqual(waitFor([], 1).calls, [""]);
    });

    it("does not wait forever for one that does not join", () => {
        assert.ok(questionsAfter(["m1", "m4"], 1000) < 20);
    });
});
