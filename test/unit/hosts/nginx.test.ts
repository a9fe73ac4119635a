import { strict as assert } from "node:assert";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deliver } from "../../../components/hostFiles/delivery";
import { nginxConfiguration } from "../../../components/hostFiles/nginxConfiguration";
import { HostFolder } from "../../support/hostFolder";

/** Runs the load balancer's steps in a folder that replaces /, with simulated API servers. */
describe("load balancer before masters have joined", () => {
    let host: HostFolder;
    let root: string;
    beforeEach(() => {
        host = new HostFolder();
        root = host.path;
        for (const folder of ["bin", "etc/kubeadm-ha", "proc/1/task/1", "run/lock"]) {
            mkdirSync(join(root, folder), { recursive: true });
        }
        const program = (name: string, script: string) => {
            writeFileSync(join(root, "bin", name), `#!/bin/bash\n${script}\n`);
            chmodSync(join(root, "bin", name), 0o755);
        };
        program("nginx", "exit 0");
        // After a reload, nginx (process 1) has a new worker process.
        program(
            "systemctl",
            `case $1 in
                show) echo 1 ;;
                reload*) . "$STEP_LIB/load-balancer/nginx.sh" && write_running_conf && echo "$RANDOM " >${root}/proc/1/task/1/children ;;
            esac`,
        );
        program("curl", 'for url in "$@"; do :; done; cut -d/ -f3 <<<"$url" | grep -qxFf "$READY"');
        writeFileSync(join(root, "etc/kubeadm-ha/load-balancer.conf"), "NODE_NAME='lb'\nETCD='stacked'\n");
    });
    afterEach(() => host.remove());

    it("forwards to the master that initializes the cluster, even if another is chosen later", () => {
        assert.equal(firstBackEnd("m1"), "forwards to m1:6443");
        assert.equal(firstBackEnd("m2"), "forwards to m2:6443");
        assert.deepEqual(servers(), ["m2:6443"]);
    });

    it("keeps a working API server, and uses the newly chosen master as backup", () => {
        firstBackEnd("m1");
        assert.equal(firstBackEnd("m2", ["m1:6443"]), "forwards to m1:6443 m2:6443");
        assert.deepEqual(servers(), ["m1:6443", "m2:6443 backup"]);
        assert.equal(firstBackEnd("m2", ["m1:6443"]), "forwards to m1:6443 m2:6443");
        assert.deepEqual(servers(), ["m1:6443", "m2:6443 backup"]);
        assert.equal(firstBackEnd("m2"), "forwards to m2:6443");
    });

    it("does not change after masters have joined, even with a file of an earlier version", () => {
        place(["m1", "m2"]);
        assert.equal(firstBackEnd("m3"), "forwards to m1:6443 m2:6443");
        place(["m1"]);
        writeFileSync(join(root, "var/lib/kubeadm-ha/serves-joined-masters"), "");
        assert.equal(firstBackEnd("m3"), "forwards to m1:6443");
    });

    it("checks the quorum before a master is removed, but only if the cluster exists", () => {
        place(["m1"]);
        writeFileSync(
            join(root, "var/lib/kubeadm-ha/roster"),
            "master m1 m1 22 m1:6443\nmaster m3 localhost 0 m3:6443\n",
        );
        const quorum = (portsAreOpen = false) => {
            writeFileSync(join(root, "var/lib/kubeadm-ha/roster.new"), "master m1 m1 22 m1:6443\n");
            const functions = host.read("scripts/steps/departures.sh").replace(/\ntrap [\s\S]*/, "");
            return run(
                `${functions}\nwithin() { "\${@:2}"; }\ngone_already() { false; }\ntimeout() { ${portsAreOpen}; }\nrefuse_too_few_masters\necho goes`,
            );
        };
        assert.equal(quorum(), "goes");
        writeFileSync(join(root, "var/lib/kubeadm-ha/serves-joined-masters"), "");
        assert.match(quorum(), /^dies: without m3 etcd would lose its quorum.*m1 does not answer.*'lost: true' on m1 /);
        assert.match(
            quorum(true),
            /m1 runs, but is slow or not ready.*repair the unhealthy masters as .* advises; then run/,
        );
    });

    it("counts a master as a backend, however many others follow it", () => {
        place(Array.from({ length: 2000 }, (_, at) => `m${at + 1}`));
        const functions = host.read("scripts/steps/departures.sh").replace(/\ntrap [\s\S]*/, "");
        const counts = (name) => run(`${functions}\nis_back_end ${name}:6443 && echo yes || echo no`);
        assert.deepEqual(["m1", "m0"].map(counts), ["yes", "no"]);
    });

    it("speaks of departures only if a host leaves", () => {
        const departures = (...names: string[]): string => {
            const roster = names.map((name) => `worker ${name} ${name} 22\n`).join("");
            const files = { "var/lib/kubeadm-ha/roster.new": roster, "run/kubeadm-ha/cluster-ca.crt": "" };
            const input = Object.entries(files).map(([path, content]) => ({
                path: join(root, path),
                mode: "0644",
                content,
            }));
            return run(host.read("scripts/steps/departures.sh"), [], deliver(input));
        };
        place(["m1"]);
        host.write("var/lib/kubeadm-ha/serves-joined-masters", "");
        assert.equal(departures("w1", "w2"), "");
        rmSync(join(root, "var/lib/kubeadm-ha/roster.ca")); // it has no certificate to compare
        assert.equal(departures("w1"), "these hosts can leave: w2");
    });

    it("lets all masters be replaced, except those of an adopted cluster", () => {
        const roster = (names) => names.map((name) => `master ${name} ${name} 22 ${name}:6443\n`).join("");
        place(["m1", "m2", "m3"]);
        host.write("var/lib/kubeadm-ha/serves-joined-masters", "");
        host.write("var/lib/kubeadm-ha/roster", roster(["m1", "m2", "m3"]));
        host.write("var/lib/kubeadm-ha/roster.new", roster(["m4", "m5", "m6"]));
        const functions = host.read("scripts/steps/departures.sh").replace(/\ntrap [\s\S]*/, "");
        assert.equal(run(`${functions}\nrefuse_too_few_masters\necho goes`), "goes");
        assert.match(run(`${functions}\nADOPTED=yes refuse_too_few_masters`), /cannot all be replaced in one run/);
    });

    // Source: the message of nginx 1.21.3 for a directive that it lacks
    it("leaves out proxy_half_close only for an nginx that does not know it", () => {
        const fitted = () => run('. "$STEP_LIB/load-balancer/nginx.sh"\nfit_to_host given fitted && cat fitted');
        host.write("given", "proxy_pass port-80;\n    proxy_half_close on;\n");
        assert.match(fitted(), /proxy_half_close on;/);
        const message = 'nginx: [emerg] unknown directive "proxy_half_close" in fitted:2';
        host.write("bin/nginx", `#!/bin/bash\n! grep -q half_close "$4" || { echo '${message}' >&2; exit 1; }\n`);
        assert.equal(fitted(), "proxy_pass port-80;");
    });

    function nginxFile(names: string[]): string {
        const settings = { port: 6443, connectTimeoutSeconds: 2, idleTimeoutHours: 24 };
        return nginxConfiguration(
            settings,
            names.map((name) => ({ name, address: name })),
        );
    }

    function place(names: string[]): void {
        writeFileSync(join(root, "etc/kubeadm-ha/nginx.conf"), nginxFile(names));
    }

    /** Last message of the step while these API servers are ready. */
    function firstBackEnd(name: string, ready: string[] = []): string {
        const file = { path: join(root, "etc/kubeadm-ha/nginx.conf.new"), mode: "0644", content: nginxFile([name]) };
        return run(host.read("scripts/steps/first-back-end.sh"), ready, deliver([file]));
    }

    function servers(): string[] {
        const conf = readFileSync(join(root, "etc/kubeadm-ha/nginx.conf"), "utf8");
        return [...conf.matchAll(/server (\S+) max_fails=1 fail_timeout=2s( backup)?;/g)].map(
            ([, address, backup = ""]) => address + backup,
        );
    }

    function run(script: string, ready: string[] = [], input = ""): string {
        writeFileSync(join(root, "ready"), ready.map((line) => `${line}\n`).join(""));
        // Inserts the simulated functions after the last library that the step loads.
        const [sources, rest] = script.split(/(?<=\. "\$STEP_LIB\/[^\n]*\n)(?!\. "\$STEP_LIB)/);
        const stubs = 'say() { echo "$*"; }\ndie() { echo "dies: $1: $2"; exit 1; }\n';
        const env = { PATH: `${join(root, "bin")}:${process.env.PATH}`, READY: join(root, "ready") };
        const { stdout, stderr } = host.run([], `${sources}${stubs}${rest}`, { env, input });
        assert.equal(stderr, "");
        return stdout.trim();
    }
});
