import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Logins } from "../../../cli/init/logins";
import { Trust } from "../../../cli/init/trust";
import { commandRunnerWarnings } from "../../../components/cluster/runnerChoice";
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
    const environment = { ...process.env };
    let folder: string;
    beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "runner-"));
        delete process.env.SSH_AUTH_SOCK;
    });
    afterEach(() => {
        Object.assign(process.env, environment);
        rmSync(folder, { recursive: true });
    });

    describe("with a bucket", () => {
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
