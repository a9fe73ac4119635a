import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { commandRunnerWarnings } from "../../../components/cluster/runnerChoice";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { commandType, hostStepType } from "../../../components/pulumi/pluginTypes";
import { planCluster } from "../../../config/clusterPlan";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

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
            let resources = [];
            before(async () => {
                steps = (await register(["c", config])).filter(({ type }) => type === hostStepType);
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

            it("gives each delete the stdin that the plugin gives it", () => {
                for (const { name, inputs } of steps.filter((step) => step.inputs.delete)) {
                    const { delete: last, stdin } = revealed(command(`${name}-undo`) ?? command(name));
                    assert.ok(last.endsWith(inputs.delete), name);
                    const filter = `${last.slice(0, -inputs.delete.length)}cat`;
                    assert.equal(`${execFileSync("sh", ["-c", filter], { input: stdin })}`, revealed(inputs.lastStdin));
                }
            });
        });
    }

    it("keeps each delete of a lost load balancer, without its command", async () => {
        const config = { ...configurations["every kind of host"], runner: "command" };
        const loadBalancers = config.loadBalancers.map((one) => ({ ...one, lost: false }));
        const ofHost = async (changes) =>
            (await register(["c", { ...config, ...changes }])).filter(({ name }) => name.startsWith("c-lb3-"));
        const deletes = (await ofHost({ loadBalancers })).filter(({ inputs }) => inputs.delete).map(({ name }) => name);
        const kept = (await ofHost({})).filter(({ inputs }) => !inputs.delete).map(({ name }) => name);
        assert.notDeepEqual(deletes, []);
        assert.deepEqual(
            deletes.filter((name) => !kept.includes(name)),
            [],
        );
    });

    it("warns of many hosts, and of an SSH agent that is gone", () => {
        const warnings = (changes, socket?) => commandRunnerWarnings(planCluster(smallCluster(changes)), socket).join();
        const workers = Array.from({ length: 97 }, (_, index) => host(`w${index}`, 100 + index));
        assert.equal(warnings({ workers: workers.slice(1) }), "");
        assert.match(warnings({ workers }), /101 hosts, 'runner: plugin'/);
        assert.match(warnings({}, `${__dirname}/gone`), /Unset SSH_AUTH_SOCK/);
    });
});
