import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readlinkSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { forwardFiles } from "../../components/hostFiles/forwardConfiguration";
import { roster } from "../../components/hostFiles/inventory";
import { nginxConfiguration } from "../../components/hostFiles/nginxConfiguration";
import { planCluster } from "../../config/clusterPlan";
import { forwardedPorts } from "../../config/forwarding";
import { hostKey, smallCluster } from "../support/configs/examples";
import { NginxHost } from "../support/nginxHost";
import { freePort } from "../support/port";

const addressOf = (name: string) => `127.0.77.${name.slice(1)}`;
const nodePort = 30080;

/** Each test continues from the previous one. */
describe("application ports, with a real nginx", () => {
    let host: NginxHost;
    let [port, otherPort, apiPort] = [0, 0, 0];
    let api: Server;
    const nodes = new Map<string, Server>();

    /** It sends its name, and then returns what it gets. */
    async function listen(name: string, address: string, number: number): Promise<Server> {
        const server = createServer((socket) => {
            socket.on("error", () => {}).write(`${name}\n`);
            socket.pipe(socket);
        });
        await once(server.listen(number, address), "listening");
        return server.unref();
    }

    const startNode = async (name: string) => nodes.set(name, await listen(name, addressOf(name), nodePort));

    /** The text up to the end of this many lines, or all if the connection ends first. */
    function linesOf(socket: Socket, count = 1): Promise<string> {
        let text = "";
        return new Promise((resolve) => {
            socket.on("error", () => {}).on("close", () => resolve(text));
            socket.on("data", (more) => {
                text += more;
                return text.split("\n").length > count && resolve(text.trim());
            });
        });
    }

    async function request(to = port, lines = 1): Promise<string> {
        const socket = connect(to, "127.0.0.1");
        const answer = await linesOf(socket, lines);
        socket.destroy();
        return answer.split("\n")[lines - 1] || "failed";
    }

    async function reached(): Promise<string> {
        const answers = await Promise.all(Array.from({ length: 24 }, () => request()));
        return [...new Set(answers)].sort().join(" ");
    }

    /** Waits for two matches in a row: after a reload, nginx's former workers accept connections for another 100 ms. */
    async function eventually(read: () => unknown, wanted: unknown): Promise<void> {
        let values = [undefined, await read()];
        for (let tries = 0; tries < 100 && values.some((value) => value !== wanted); tries++) {
            await sleep(200);
            values = [values[1], await read()];
        }
        assert.deepEqual(values, [wanted, wanted]);
    }

    function firstChoice() {
        const routes = join(host.path, "run/kubeadm-ha-forward-routes");
        const slots = readdirSync(routes).filter((name) => name.startsWith(`${port}-slot-`));
        const linked = slots.map((slot) => readlinkSync(join(routes, slot)));
        return [...host.read("run/kubeadm-ha-forward/loaded").matchAll(/proxy_pass (\S+); } # (\w+)/g)]
            .flatMap(([, socket, node]) => (linked.includes(socket) ? node : []))
            .join(" ");
    }
    const untilFirstChoice = (names: string) =>
        eventually(() => host.has("run/kubeadm-ha-forward/loaded") && firstChoice(), names);

    const apiFile = () =>
        nginxConfiguration({ port: apiPort, connectTimeoutSeconds: 1, idleTimeoutHours: 1 }, [
            { name: "m1", address: "127.0.77.100", port: nodePort },
        ]);

    /** Does what `pulumi up` does on the load balancer. */
    function up(workers: (string | object)[], forward: object[] = [{ port, nodePort }]): Promise<string> {
        const entries = workers.map((one) => (typeof one === "string" ? { name: one } : one) as { name: string });
        const plan = planCluster(
            smallCluster({
                pools: { empty: {} },
                workers: entries.map((entry) => ({ ...entry, host: addressOf(entry.name), hostKey })),
                forward: forward as never,
            }),
        );
        host.write("var/lib/kubeadm-ha/roster", roster(plan, () => 22).content);
        const ofApi = { path: "/etc/kubeadm-ha/nginx.conf.new", mode: "0644", content: apiFile() };
        const files = [ofApi, ...forwardFiles(plan.loadBalancers[0], plan)];
        return host.step(["back-ends", ...forwardedPorts(plan)].join(" "), files);
    }

    const withLibrary = (script: string) => host.shell(`. "$STEP_LIB/load-balancer/forward-service.sh"; ${script}`);
    const apiWorkers = () => withLibrary("nginx_workers");
    let firstApiWorkers: string;

    before(async () => {
        host = new NginxHost();
        [port, otherPort, apiPort] = await Promise.all([1, 2, 3].map(() => freePort("127.0.0.1")));
        api = await listen("api", "127.0.77.100", nodePort);
        await Promise.all(["w1", "w2"].map(startNode));
        host.write("etc/kubeadm-ha/nginx.conf", host.fitted(apiFile()));
        await withLibrary('write_nginx_unit kubeadm-ha-load-balancer API nginx.sh write_running_conf "$running_conf"');
        await up(["w1", "w2"], []);
        await eventually(() => request(apiPort), "api");
        await sleep(500); // nginx starts one worker after another
        firstApiWorkers = await apiWorkers();
        host.startHealthCheck();
    });
    after(async () => {
        for (const server of [api, ...nodes.values()]) {
            server.close();
        }
        await host.stop();
    });

    it("leave no file without the setting, even if the program names a node", async () => {
        await host.step("standby w1");
        assert.equal(
            await withLibrary('ls -d "$forward_conf" "$forward_unit" "$forward_state" 2>/dev/null || true'),
            "",
        );
    });

    it("are refused if another program has one", async () => {
        const other = await listen("other", "127.0.0.1", port);
        await assert.rejects(up(["w1"]), new RegExp(`TCP port ${port} is taken by .*\n.*'forward'`));
        await once(other.close(), "close");
        await withLibrary('rm "$STEP_REASON"; [ ! -e "$forward_conf" ]');
    });

    it("lead to all nodes that answer, and a second run reloads nothing", async () => {
        await up(["w1", "w2", "w3"]);
        await untilFirstChoice("w1 w2");
        assert.equal(await reached(), "w1 w2");
        const written = () => withLibrary('stat --format %y "$forward_state/running.conf"');
        const first = await written();
        await up(["w3", "w2", "w1"]);
        assert.equal(await written(), first);
    });

    it("avoid a node that drops packets, and use it once it answers", async () => {
        // Linux drops a SYN if the queue of the listener is full.
        const script = `$| = 1; $s = IO::Socket::INET->new(LocalAddr => $ARGV[0], Listen => 1, ReuseAddr => 1) or die;
            @full = map { IO::Socket::INET->new(PeerAddr => $ARGV[0], Timeout => 0.2) } 1 .. 3; print "full"; <STDIN>`;
        await up(["w1", "w2"]);
        const dropping = spawn("perl", ["-MIO::Socket::INET", "-e", script, `${addressOf("w4")}:${nodePort}`]);
        await once(dropping.stdout, "data");
        try {
            await up(["w1", "w2", "w4"]);
            assert.equal(await withLibrary("working_servers"), `${port}/w1/active\n${port}/w2/active`);
            assert.equal(firstChoice(), "w1 w2");
        } finally {
            dropping.stdin.end();
            await once(dropping, "exit");
        }
        await startNode("w4");
        await eventually(reached, "w1 w2 w4");
    });

    it("give a node on standby no new connection, and keep its open ones", async () => {
        await host.step("standby w2 w4");
        await eventually(reached, "w1");
        const open = connect(port, "127.0.0.1");
        assert.equal(await linesOf(open), "w1");
        await host.step("standby w1");
        await eventually(reached, "w2 w4");
        open.write("still open\n");
        assert.equal(await linesOf(open), "still open");
        open.destroy();
        assert.match(await withLibrary("working_servers"), /\/w1\/standby\n.*\/w2\/active/);
    });

    it("try another active node before one on standby, if a node refuses", async () => {
        await untilFirstChoice("w2 w4");
        nodes.get("w2").close();
        assert.equal(await reached(), "w4");
        await startNode("w2");
        await eventually(reached, "w2 w4");
    });

    it("lose no connection while nodes stop, so that only one on standby is left, and return", async () => {
        const answers: Promise<string>[] = [];
        const client = setInterval(() => answers.push(request()), 20);
        try {
            nodes.get("w2").close();
            nodes.get("w4").close();
            await untilFirstChoice("w1");
            await Promise.all(["w2", "w4"].map(startNode));
            await untilFirstChoice("w2 w4");
            await host.step("standby");
            await eventually(reached, "w1 w2 w4");
        } finally {
            clearInterval(client);
        }
        assert.deepEqual([...new Set(await Promise.all(answers))].sort(), ["w1", "w2", "w4"]);
    });

    it("follow any number of changes of backends with the same processes, while connections stay open", async () => {
        const workers = () => withLibrary("nginx_service=$forward_service nginx_workers");
        const first = await workers();
        const open: Socket[] = [];
        async function keepOpen(names: string) {
            await eventually(reached, names);
            open.push(connect(port, "127.0.0.1"));
            await linesOf(open.at(-1));
        }
        await host.step("standby w1");
        await keepOpen("w2 w4");
        nodes.get("w2").close();
        await untilFirstChoice("w4");
        await keepOpen("w4");
        await startNode("w2");
        await host.step("standby");
        await up(["w1", "w2", { name: "w4", drained: true }]);
        await keepOpen("w1 w2");
        assert.equal(await workers(), first);
        for (const socket of open) {
            socket.write("still open\n");
            assert.equal(await linesOf(socket), "still open");
            socket.destroy();
        }
    });

    it("work again after nginx was killed", async () => {
        await withLibrary(`kill -KILL $(forward_process) $(nginx_service=$forward_service nginx_workers)
            rm "$ROOT/$forward_service.pid"
            sleep 0.2
            systemctl start "$forward_service"`);
        await eventually(reached, "w1 w2");
    });

    it("treat a node with drained: true as on standby", async () => {
        await up(["w1", "w2", { name: "w4", drained: true }]);
        await eventually(reached, "w1 w2");
    });

    it("use a node that leaves until its successor answers, but none that is lost", async () => {
        await up([{ name: "w2", lost: true }, { name: "w4", lost: true }, "w5"]);
        await eventually(reached, "w1");
        await startNode("w5");
        await eventually(reached, "w5");
        nodes.get("w1").close();
        await eventually(() => /# w1/.test(host.read("run/kubeadm-ha-forward/running.conf")), false);
    });

    it("send the client's address if asked, and close the connections of a port without backends", async () => {
        const empty = { port: otherPort, nodePort, pool: "empty" };
        await up(["w5"], [{ port, nodePort, proxyProtocol: true }, empty]);
        await sleep(500); // the former workers of nginx stop listening
        assert.match(await request(port, 2), new RegExp(`^PROXY TCP4 127.0.0.1 127.0.0.1 \\d+ ${port}$`));
        assert.equal(await request(otherPort), "failed");
    });

    it("have their file in the record of the host, whatever nodes answer", async () => {
        const record = (script: string) => host.shell(`. "$STEP_LIB/core/recorded-settings.sh"; ${script}`);
        await record("end_record");
        await host.step("standby w5");
        assert.equal(await record("changes_by_hand"), "");
        const file = "etc/kubeadm-ha/forward.conf";
        host.write(file, host.read(file).replace(addressOf("w5"), addressOf("w2")));
        await eventually(request, "w2");
        assert.equal(await record("changes_by_hand"), `changed ${host.path}/${file}`);
        host.write("etc/systemd/system/kubeadm-ha-health-check.service", "ExecStart=/bin/true\n");
        const settings = { path: "/run/kubeadm-ha/repair.conf", mode: "0600", content: `SETTINGS=/${file}` };
        await host.step("repair-load-balancer", [settings]);
        await eventually(request, "w5");
    });

    it("pass the answer to a client that has closed its sending side", async () => {
        const late = createServer({ allowHalfOpen: true }, (socket) => {
            socket.on("error", () => {}).resume();
            socket.on("end", () => setTimeout(() => socket.end("answer\n"), 100));
        });
        await once(late.listen(nodePort + 1, addressOf("w5")), "listening");
        try {
            await up(["w5"], [{ port, nodePort: nodePort + 1 }]);
            await eventually(() => linesOf(connect(port, "127.0.0.1").end("request")), "answer");
        } finally {
            late.close();
        }
    });

    it("are checked without a connection that the application sees", async () => {
        let connections = 0;
        const application = (await listen("w6", addressOf("w6"), nodePort)).on("connection", () => connections++);
        nodes.set("w6", application);
        await up(["w6"]);
        for (let round = 0; round < 5; round++) {
            assert.match(await withLibrary("working_servers"), /w6\/active/);
        }
        // On a busy machine, the handshake may end before the reset.
        assert.ok(connections <= 1, `${connections} connections`);
    });

    it("get a node back whose name did not resolve when nginx started", async () => {
        await up(["w6"]);
        await eventually(request, "w6");
        await withLibrary(`lock_forwarding
            sed -i '/# w6/d' "$forward_state/running.conf"
            kill -HUP "$(forward_process)"
            sleep 0.5`);
        await eventually(request, "w6");
    });

    it("are closed without the setting, and have never reloaded the nginx of the API", async () => {
        await up(["w5"], []);
        await eventually(request, "failed");
        assert.equal(await withLibrary("has_forward_service || echo gone"), "gone");
        assert.deepEqual([await request(apiPort), await apiWorkers()], ["api", firstApiWorkers]);
    });
});
