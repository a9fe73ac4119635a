import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, get } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { projectFolder } from "../../toolchain/projectState";
import { testCa } from "../support/pki/testCa";
import { freePort, portAnswers } from "../support/port";

const loopback = "127.0.0.1";

/** No suite has this test, because no registry has Envoy from its makers. */
describe("the example for Envoy, with the program that ENVOY names", () => {
    let masters: Master[];
    let port: number;
    let stopEnvoy: (() => void) | undefined;

    beforeEach(async () => {
        assert.ok(process.env.ENVOY, "Name the program: ENVOY=/path/to/envoy npx mocha test/examples/envoy.test.ts");
        masters = await Promise.all([1, 2, 3].map(startMaster));
        port = await freePort(loopback);
        const config = readFileSync(join(projectFolder, "examples/load-balancer/envoy.yaml"), "utf8")
            .replace("0.0.0.0, port_value: 6443", `${loopback}, port_value: ${port}`)
            .replaceAll(
                /192\.0\.2\.1(\d), port_value: 6443/g,
                (_, n) => `${loopback}, port_value: ${masters[n - 1].port}`,
            );
        const args = ["--config-yaml", config, "--disable-hot-restart", "--concurrency", "1", "--log-level", "error"];
        const envoy = spawn(process.env.ENVOY, args, { stdio: "inherit" });
        await once(envoy, "spawn");
        stopEnvoy = () => envoy.kill("SIGKILL");
        await portAnswers(port, loopback);
        await untilChecked(masters, 1);
    });
    afterEach(() => {
        stopEnvoy?.();
        for (const master of masters ?? []) {
            master.stop();
        }
    });

    for (const count of [1, 2]) {
        it(`sends nothing to ${count} of 3 masters that are not ready, and uses them again afterwards`, async () => {
            const failing = masters.slice(0, count);
            await setReady(failing, false);
            assert.equal((await answers()).filter((master) => failing.includes(master)).length, 0);
            await setReady(failing, true);
            assert.equal(new Set(await answers()).size, 3);
        });
    }

    /** Returns the master that has answered each of 60 connections. */
    async function answers(): Promise<Master[]> {
        const answered: Master[] = [];
        while (answered.length < 60) {
            const request = get({ host: loopback, port, agent: false, rejectUnauthorized: false });
            const [response] = await once(request, "response");
            answered.push(masters[Number(response.resume().headers.master) - 1]);
        }
        return answered;
    }
});

interface Master {
    port: number;
    isReady: boolean;
    /** Health checks since `isReady` was set. */
    checks: number;
    stop(): void;
}

/** An API server that is not ready answers /readyz with 500. Source: k8s.io/apiserver, pkg/server/healthz */
async function startMaster(number: number): Promise<Master> {
    const server = createServer({ cert: testCa.certificate, key: testCa.privateKey }, ({ url }, response) => {
        const isCheck = url === "/readyz";
        master.checks += isCheck ? 1 : 0;
        response.writeHead(isCheck && !master.isReady ? 500 : 200, { master: number }).end();
    }).listen(0, loopback);
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const master: Master = { port, isReady: true, checks: 0, stop: () => server.close().closeAllConnections() };
    return master;
}

/** Two checks change a master's state, so the third one shows that Envoy knows. */
async function setReady(masters: Master[], isReady: boolean): Promise<void> {
    for (const master of masters) {
        Object.assign(master, { isReady, checks: 0 });
    }
    await untilChecked(masters, 3);
}

/** Gives up without an error: the requests then show what a late check costs. */
async function untilChecked(masters: Master[], times: number): Promise<void> {
    for (let tries = 0; tries < 150 && masters.some(({ checks }) => checks < times); tries++) {
        await sleep(100);
    }
}
