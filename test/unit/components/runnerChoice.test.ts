import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Logins } from "../../../cli/init/logins";
import { Trust } from "../../../cli/init/trust";
import { chooseRunner, commandRunnerWarnings } from "../../../components/cluster/runnerChoice";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { register } from "../../support/engine/register";

/** Four of the hosts are the masters and the load balancer. */
function clusterOf(hosts: number, ssh: ClusterConfig["ssh"] = {}): ClusterConfig {
    const workers = Array.from({ length: hosts - 4 }, (_, at) => ({
        name: `w${at}`,
        host: `198.51.100.${at + 1}`,
        hostKey,
    }));
    return smallCluster({ runner: "command", workers, ssh });
}

describe("limits of runner: command", () => {
    const variables = ["PULUMI_BACKEND_URL", "PULUMI_CREDENTIALS_PATH", "PULUMI_HOME", "SSH_AUTH_SOCK"];
    const environment = { ...process.env };
    const startFolder = process.cwd();
    let folder: string;
    beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "runner-"));
        for (const name of variables) {
            delete process.env[name];
        }
        process.env.PULUMI_HOME = folder;
    });
    afterEach(() => {
        process.chdir(startFolder);
        delete process.env.PULUMI_HOME;
        delete process.env.PULUMI_BACKEND_URL;
        Object.assign(process.env, environment);
        rmSync(folder, { recursive: true });
    });

    describe("with a bucket", () => {
        const warnings = (hosts: number): string =>
            chooseRunner(planCluster(clusterOf(hosts)), () => []).warnings.join();

        it("warns above 30 hosts, with the backend that the CLI would choose", () => {
            process.chdir(folder);
            assert.equal(warnings(31), "");
            writeFileSync("credentials.json", JSON.stringify({ current: "s3://state" }));
            assert.match(warnings(31), /^With 31 hosts and the state in a bucket, 'runner: plugin'/);
            assert.equal(warnings(30), "");
            writeFileSync("Pulumi.yml", "backend: { url: 'file://.' }");
            assert.equal(warnings(31), "");
            process.env.PULUMI_BACKEND_URL = "azblob://state";
            assert.match(warnings(31), /bucket/);
        });

        it("makes init choose the plugin", async () => {
            const user = { say: () => {}, approves: async () => false, secret: async () => undefined };
            const trust = new Trust(join(folder, "known_hosts"), user);
            const logins = await Logins.approved(clusterOf(31), trust, { sshPrivateKey: "key" });
            assert.equal(logins.runner("gs://state"), "plugin");
            assert.equal(logins.runner("https://app.pulumi.com/me"), "command");
        });
    });

    describe("with an SSH agent", () => {
        const bastion = { host: "192.0.2.1", hostKey };
        const warnings = (config: ClusterConfig, platform: NodeJS.Platform, socket = folder): string =>
            commandRunnerWarnings(planCluster(config), socket, { platform })
                .filter((words) => words.includes("SSH agent"))
                .join();

        it("warns before the connections that stay open exhaust the agent's files", () => {
            assert.equal(warnings(clusterOf(120), "darwin"), "");
            assert.match(warnings(clusterOf(121), "darwin"), /about 242 connections to the SSH agent/);
            assert.equal(warnings(clusterOf(121), "darwin", ""), "");
            assert.equal(warnings(clusterOf(121), "linux"), "");
        });

        it("counts the logins at a bastion, too", () => {
            assert.equal(warnings(clusterOf(60, { bastion }), "darwin"), "");
            assert.match(warnings(clusterOf(61, { bastion }), "darwin"), /about 244 connections/);
            assert.match(warnings(clusterOf(253, { bastion }), "linux"), /about 1012 connections/);
        });

        it("expects as many logins for a host as a creation has", async () => {
            const logins = async (hosts: number): Promise<number> =>
                (await register(["c", clusterOf(hosts)])).filter(({ inputs }) => inputs.connection && inputs.create)
                    .length;
            assert.equal((await logins(6)) - (await logins(5)), 2);
        });
    });
});
