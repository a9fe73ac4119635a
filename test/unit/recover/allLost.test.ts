import { strict as assert } from "node:assert";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { forgetLostCluster } from "../../../cli/recover/allLost";
import type { Stack } from "../../../cli/stack/stack";
import { deliver, filesIn, listFile } from "../../../components/hostFiles/delivery";
import { HostRunner, NotReached } from "../../../components/ssh/hostRunner";
import { HostFolder } from "../../support/hostFolder";

describe("recover --all-lost, if this machine reaches only workers", () => {
    const { run } = HostRunner.prototype;
    afterEach(() => {
        HostRunner.prototype.run = run;
    });

    const host = (name: string, last: number) => ({
        name,
        connection: { host: `192.0.2.${last}` },
        elevation: { how: "root" },
    });
    const masters = [host("m1", 11)];
    const workers = [1, 2, 3, 4, 5, 6].map((number) => host(`w${number}`, 20 + number));
    const stacked = { name: "prod", masters, etcdHosts: masters, workers, loadBalancers: [] };
    const external = { ...stacked, etcdHosts: [host("e1", 31)], hasExternalEtcd: true };

    /**
     * Only the last worker answers. Returns the refusal, or else the steps that have run there.
     * @param open what that worker reaches: "ADDRESS PORT"
     */
    async function outcomeOf(cluster: object, open: string[]): Promise<string> {
        const steps: string[] = [];
        HostRunner.prototype.run = async (connection, command, stdin) => {
            if (connection.host !== "192.0.2.26") {
                throw new NotReached("not reached", { cause: new Error("no route to host") });
            }
            steps.push(/\/step"? (\S+?)\b/.exec(command)?.[1] as string);
            const asked = filesIn(stdin).flatMap(({ content }) => content.split("\n"));
            const reached = asked.filter((line) => open.some((one) => line.endsWith(` ${one}`)));
            return ["etcd=none", ...reached.map((line) => `listens=${line}`)].join("\n");
        };
        const stack = { clusters: async () => [cluster], changeState: () => {} } as unknown as Stack;
        return forgetLostCluster({ stack, agreed: async () => true, say: () => {} }).then(
            () => steps.join(" "),
            ({ message }) => `${steps.join(" ")}: ${message}`,
        );
    }

    it("resets no worker that reaches an external etcd", async () => {
        for (const port of [2379, 2380]) {
            assert.match(
                await outcomeOf(external, [`192.0.2.31 ${port}`]),
                new RegExp(`^survey: .*\n {2}w6 reaches e1 at 192.0.2.31:${port}\n.*Nothing was changed`),
            );
        }
    });

    it("resets no worker that reaches a master whose API server is not ready", async () => {
        for (const port of [6443, 2379]) {
            assert.match(await outcomeOf(stacked, [`192.0.2.11 ${port}`]), /^survey: .*\n {2}w6 reaches m1 /);
        }
    });

    it("has the workers try the address and the port of the last run", async () => {
        const config = { masters: [{ name: "m1", nodeIp: "198.51.100.11" }], kubeadm: { bindPort: 7443 } };
        assert.match(await outcomeOf({ ...stacked, applied: { config } }, ["198.51.100.11 7443"]), /w6 reaches m1/);
    });

    it("resets the workers if they reach nothing either", async () => {
        assert.equal(await outcomeOf(external, []), "survey reset");
    });
});

describe("the step survey", () => {
    it("tells which of the given ports accept a connection", async () => {
        const host = new HostFolder();
        const servers = [createServer(), createServer()].map((server) => server.listen(0, "127.0.0.1"));
        await Promise.all(servers.map((server) => once(server, "listening")));
        const [open, closed] = servers.map((server) => `e1 127.0.0.1 ${(server.address() as AddressInfo).port}`);
        await once(servers[1].close(), "close");
        const survey = (...files: ReturnType<typeof listFile>[]) =>
            host.run([], 'bash "$STEP_INSTALLED/steps/survey.sh"', { input: host.relocate(deliver(files)) });
        try {
            assert.deepEqual(survey(), { status: 0, stdout: "etcd=none\n", stderr: "" });
            assert.deepEqual(survey(listFile("survey-ports", [closed, open])), {
                status: 0,
                stdout: `etcd=none\nlistens=${open}\n`,
                stderr: "",
            });
        } finally {
            servers[0].close();
            host.remove();
        }
    });
});
