import { strict as assert } from "node:assert";
import { inOrder } from "../../../cli/findings";
import { planInWords, planRepairs } from "../../../cli/repair/plan";
import { pageOf } from "../../../cli/status/page";
import { inWords } from "../../../cli/statusInWords";
import { placesOf } from "../../../components/hostFiles/places";
import { statusOf } from "../../../components/hostReport/clusterStatus";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { problemsOf } from "../../../components/hostReport/problems";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, smallCluster } from "../../support/configs/examples";

describe("status of a cluster with dead machines", () => {
    const onMasters = { loadBalancer: undefined, virtualIp: { address: "192.0.2.100" } };
    const members = [1, 2, 3].map((number) => ({ name: `e${number}`, host: `192.0.2.3${number}`, hostKey }));
    const external = { etcd: { topology: "external", hosts: members } };

    const facts = (...all: string[]) => ["membership\tjoined", ...all].map((fact) => `fact\t${fact}`);
    const withoutApi = ["api-server\t000", "endpoint\t000"];
    const withoutLeader = ["etcd-health\t", "etcd_server_has_leader\t0"];
    const withLeader = ['etcd-health\t{"health":"true"}', "etcd_server_has_leader\t1"];
    const balancer = (forwards: string) => facts(`forwards\t${forwards}`, "backends\t192.0.2.11:6443");

    /** @param answers the lines of each host that is on */
    function examined(answers: Record<string, string[]>, changes = {}) {
        const plan = planCluster(smallCluster(changes));
        const asked = placesOf(plan).map((place) =>
            answers[place.name]
                ? { ...place, answer: parseAnswer(answers[place.name].join("\n")) }
                : { ...place, silent: `no route to ${place.name}`, failedAt: "connection", sshSymptom: "unreachable" },
        );
        const status = statusOf("prod", plan, asked);
        const problems = problemsOf(status);
        return { status, problems, first: inOrder(problems)[0], text: inWords(status, problems) };
    }

    describe("begins with the outage, and advises no 'lost: true',", () => {
        const allLost = /^no master of the cluster answers: .*'npm run recover -- --stack prod --all-lost'/;
        const from = (name: string) =>
            new RegExp(`^etcd has no quorum.*'npm run recover -- --stack prod --from ${name}'`);
        const ofExternal = /^etcd has no quorum.*follow 'Most members are lost' in docs\/emergencies.md$/;
        const cases: [string, RegExp, Record<string, string[]>, object?][] = [
            ["if all machines are off", allLost, {}, onMasters],
            ["if all masters are off", allLost, { lb: balancer("000"), w1: facts() }],
            ["if the only master that is on was reinstalled", allLost, { m1: ["fact\tmembership\tnone"], w1: facts() }],
            ["if the last member has no leader", from("m2"), { m2: facts(...withoutLeader, ...withoutApi) }],
            ["if the last member does not answer", from("m3"), { m3: facts("etcd-health\t", ...withoutApi) }],
            ["if all hosts of an external etcd are off", ofExternal, { m1: facts(...withoutApi) }, external],
        ];
        for (const [title, expected, answers, changes] of cases) {
            it(title, () => {
                const { first, text } = examined(answers, changes);
                assert.match(`${first.words}: ${first.advice}`, expected);
                assert.equal(first.level, "red");
                assert.doesNotMatch(text, /lost: true/);
            });
        }
    });

    it("advises no recovery while the API works, a quorum is left, or the cluster is new", () => {
        const member = facts(...withLeader, ...withoutApi);
        const unjoined = ["fact\tmembership\tnone"];
        for (const { text } of [
            examined({ lb: balancer("200") }),
            examined({ m1: member, m2: member }),
            examined({ m1: facts(...withoutApi), e1: facts(...withLeader), e2: facts(...withLeader) }, external),
            examined({ m1: unjoined, m2: unjoined, w1: unjoined }),
        ]) {
            assert.doesNotMatch(text, /recover|quorum/);
        }
    });

    describe("with load balancers on the masters", () => {
        const node = (name: string, ready = "Ready") => `node\t${name}\tv1.37.2\t\t\t\t${ready}`;
        const m1 = [...facts(...withLeader, "api-server\t200", "endpoint\t200", "reboot\t"), node("m1"), node("m2")];
        const answers = {
            m1,
            "m1-lb": [...balancer("200"), ...facts("virtual-ip\tyes", "reboot\t", "stopped\tkubeadm-ha-health-check")],
        };

        it("has one row for each machine, in the colour of its worse role", () => {
            const { status, problems, text } = examined(answers, onMasters);
            assert.deepEqual(
                text.match(/^[mw]\d.*/gm).map((row) => row.split(/ {2,}/).slice(0, 4).join("|")),
                [
                    "m1|red|master, load balancer|Ready, forwards to 1 of 1 masters, has the virtual IP address",
                    "m2|red|master, load balancer|does not answer",
                    "m3|red|master, load balancer|does not answer",
                    "w1|red|worker|does not answer",
                ],
            );
            assert.equal(pageOf(status, problems, new Date()).match(/<tr class/g).length, 4);
        });

        it("shows a finding of the machine once, and one of the load balancer under its name", () => {
            const { status, problems, text } = examined(answers, onMasters);
            const page = pageOf(status, problems, new Date()).match(/<li.*/g).join().replaceAll("</b>", ":");
            for (const shown of [text, page, planInWords(planRepairs(status, []))]) {
                assert.deepEqual(shown.match(/m\S+(?=: does not answer)/g), ["m2", "m3"]);
                assert.deepEqual(shown.match(/m\S+(?=: needs a reboot)/g), ["m1"]);
            }
            assert.match(text, /^red +m1-lb: kubeadm-ha-health-check does not run\n.*repair -- m1-lb /m);
        });

        it("keeps both roles of a dead machine red for programs, with one advice", () => {
            const { problems } = examined(answers, onMasters);
            assert.match(problems.get("m2")[0].advice, /^its Node is Ready/);
            assert.deepEqual(problems.get("m2-lb"), problems.get("m2"));
        });
    });
});
