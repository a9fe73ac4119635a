import { strict as assert } from "node:assert";
import { commandRunnerWarnings } from "../../../components/cluster/runnerChoice";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { commandType, hostStepType } from "../../../components/pulumi/pluginTypes";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";
import { recordsIn } from "../../support/records";

const host = (name, number, more = {}) => ({ name, host: `192.0.2.${number}`, hostKey, ...more });
const lost = { lost: true };

const configurations = {
    "every kind of host": smallCluster({
        loadBalancer: undefined,
        loadBalancers: [host("lb", 7), host("lb2", 8), host("lb3", 9, lost)],
        virtualIp: { address: "192.0.2.6" },
        workers: [host("w1", 21, { drained: true }), host("w2", 22, lost)],
        etcd: { topology: "external", hosts: [host("e1", 31), host("e2", 32), host("e3", 33), host("e4", 34, lost)] },
    }),
    "an adopted cluster, with a password for sudo": {
        ...smallCluster({ masters: [host("m1", 11, { adopt: true })], network: { cni: "none" }, ssh: { user: "ops" } }),
        sudoPassword: "a password",
    },
};

describe("runner: command", () => {
    for (const [title, config] of Object.entries(configurations)) {
        describe(title, () => {
            let steps = [];
            let records = new Map();
            let resources = [];
            before(async () => {
                const ofPlugin = await register(["c", config]);
                steps = ofPlugin.filter(({ type }) => type === hostStepType);
                records = recordsIn(ofPlugin);
                resources = await register(["c", { ...config, runner: "command" }]);
            });
            const command = (name) => resources.find((one) => one.type === commandType && one.name === name)?.inputs;

            it("makes every step a Command that has no triggers, and never runs `create` as an update", () => {
                for (const { name, inputs } of steps) {
                    const { create, update, triggers } = revealed(command(name));
                    assert.deepEqual([create, triggers], [revealed(inputs.create), undefined], name);
                    assert.ok(!create || update, name);
                }
            });

            it("gives each Command the present connection", () => {
                assert.deepEqual(
                    resources
                        .filter(({ ignoreChanges }) => ignoreChanges.includes("connection"))
                        .map(({ name }) => name),
                    [],
                );
            });

            it("has the plugin's records besides the attempts, and gives the guard's delete the same stdin", () => {
                assert.ok(records.size > 0);
                const withoutSteps = [...recordsIn(resources)].map(
                    ([name, { steps, ...rest }]) => [name, rest] as const,
                );
                assert.deepEqual(new Map(withoutSteps), records);
                const guard = revealed(steps.find(({ name }) => name === "c-deletion-guard").inputs);
                const { delete: last, stdin } = revealed(command("c-deletion-guard"));
                assert.deepEqual([last, stdin], [guard.delete, guard.stdin]);
            });
        });
    }

    it("keeps only the record of a lost load balancer, without its login", async () => {
        const resources = await register(["c", { ...configurations["every kind of host"], runner: "command" }]);
        assert.deepEqual(
            resources.map(({ name }) => name).filter((name) => name.startsWith("c-lb3-")),
            ["c-lb3-record"],
        );
        const { lost, login } = recordsIn(resources).get("c-lb3-record");
        assert.deepEqual([lost, login], [true, undefined]);
    });

    it("warns of many hosts, and of an SSH agent that is gone", () => {
        const warnings = (changes, socket?) => commandRunnerWarnings(planCluster(smallCluster(changes)), socket).join();
        const workers = Array.from({ length: 97 }, (_, index) => host(`w${index}`, 100 + index));
        assert.equal(warnings({ workers: workers.slice(1) }), "");
        assert.match(warnings({ workers }), /101 hosts, 'runner: plugin'/);
        assert.match(warnings({}, `${__dirname}/gone`), /Unset SSH_AUTH_SOCK/);
        assert.equal(warnings({ ssh: { privateKeyFile: "~/id" } }, `${__dirname}/gone`), "");
    });
});
