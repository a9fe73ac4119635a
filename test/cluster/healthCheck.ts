import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { Writer } from "../support/clients/writer";
import type { LabCluster } from "../support/lab/labCluster";

/** Tests the load balancer's health check with these three masters. It uses an existing cluster to save time. */
export function testHealthCheck(masters: string[], made: () => LabCluster): void {
    let cluster: LabCluster;
    before(() => {
        cluster = made();
    });

    it("removes and restores an unhealthy backend without failed requests or broken watches", async () => {
        const { watchBreaks } = await cluster.underWrites(async () => {
            await refuseHealthCheck("m2");
            await until(["m2"]);
            await admitHealthCheck("m2");
            await until([]);
        });
        assert.deepEqual(watchBreaks, []);
    });

    it("forwards requests to all masters if every health check fails", async () => {
        await Promise.all(masters.map(refuseHealthCheck));
        try {
            await sleep(6000);
            assert.deepEqual(await down(), []);
        } finally {
            await Promise.all(masters.map(admitHealthCheck));
            await sleep(2500); // nginx connects to a master that has refused it again after fail_timeout, 2 s
        }
    });

    it("routes around a restarting API server without failed requests; other watches stay open", async () => {
        const { watchBreaks } = await cluster.underWrites(async () => {
            await changeManifest("m2");
            await until(["m2"]);
            await until([]);
        });
        // The watches at m2 end together. The others continue when nginx reloads its configuration.
        assert.ok(watchBreaks.length < 6, `all watches broke: ${watchBreaks}`);
        const [first, last] = [watchBreaks[0], watchBreaks[watchBreaks.length - 1]].map((time) =>
            Date.parse(time ?? 0),
        );
        assert.ok(last - first < 2000, `watches broke one after another: ${watchBreaks}`);
    });

    it("routes around a rebooting master without failed requests @long", async () => {
        await cluster.underWrites(async () => {
            await cluster.lab.stop("m2");
            assert.deepEqual(await down(), ["m2"]);
            await cluster.lab.start("m2");
            await until([]);
        });
    });

    it("loses at most one request per connection when a master loses power @long", async () => {
        const writer = await Writer.start(cluster.kubeconfigFile());
        await sleep(1000);
        await cluster.lab.crash("m2");
        await until(["m2"]);
        await sleep(12_000); // longer than the writer waits for an answer
        const { failures, violations, writes, slowest } = await writer.stop();
        const clients = new Set(failures.map((failure) => failure.split(" ")[1]));
        // The load balancer closes a silent master's connections after 8 s. The client repeats a request only on a reused one.
        // A new one may have been in its TLS handshake.
        assert.ok(
            failures.length === clients.size &&
                failures.every((words) =>
                    /no answer in 10 s|socket hang up|disconnected before secure TLS/.test(words),
                ),
            failures.join("\n"),
        );
        assert.deepEqual(violations, []);
        console.log(`      (${writes} writes, ${failures.length} requests failed, the slowest took ${slowest} ms)`);
        await cluster.lab.start("m2");
        await until([]);
    });

    it("starts without IPv6 and with an unresolvable name, which it uses once it resolves", async () => {
        const m3 = cluster.lab.host("m3").address;
        const runsWith = async (words: string) =>
            (
                await cluster.lab.ssh("lb", `grep -c '${words}' /run/kubeadm-ha-load-balancer.conf || true`)
            ).stdout.trim();
        const settings = "/run/systemd/system/kubeadm-ha-load-balancer.service.d/without-ipv6.conf";
        // Simulates a host with ipv6.disable=1: socket() fails with "Address family not supported by protocol".
        await cluster.lab.ssh(
            "lb",
            `set -e
            mkdir -p $(dirname ${settings})
            printf '[Service]\nRestrictAddressFamilies=\nRestrictAddressFamilies=AF_INET AF_UNIX AF_NETLINK\n' >${settings}
            ${replaceBackEnd(m3, "m3.example.com")}
            systemctl daemon-reload
            systemctl restart kubeadm-ha-load-balancer`,
        );
        assert.deepEqual([await runsWith("max_fails"), await runsWith("listen")], ["2", "1"]);
        cluster.kubectl("get", "nodes");
        await cluster.lab.ssh("lb", `echo ${m3} m3.example.com >>/etc/hosts`);
        for (let tries = 0; (await runsWith("m3.example.com")) !== "1"; tries++) {
            assert.ok(tries < 50, "the name resolves, and nginx does not lead there");
            await sleep(200);
        }
        await cluster.lab.ssh(
            "lb",
            `set -e
            ${replaceBackEnd("m3.example.com", m3)}
            rm ${settings}
            systemctl daemon-reload
            systemctl restart kubeadm-ha-load-balancer`,
        );
    });

    /** Without the lock, the health check could write the former name back with a new mark. */
    function replaceBackEnd(from: string, to: string): string {
        return `flock /run/kubeadm-ha-locks/nginx sed -i 's/server ${from}:/server ${to}:/' /etc/kubeadm-ha/nginx.conf`;
    }

    /** Makes the host refuse new connections from the load balancer. Open connections continue. */
    async function refuseHealthCheck(host: string): Promise<void> {
        await cluster.lab.ssh(host, `iptables --insert ${ruleAgainstLoadBalancer()}`);
    }

    async function admitHealthCheck(host: string): Promise<void> {
        await cluster.lab.ssh(host, `iptables --delete ${ruleAgainstLoadBalancer()}`);
    }

    function ruleAgainstLoadBalancer(): string {
        const { address } = cluster.lab.host("lb");
        return `INPUT --protocol tcp --dport 6443 --syn --source ${address} --jump REJECT --reject-with tcp-reset`;
    }

    /** Changes the manifest, as kubeadm does in an upgrade, so that kubelet restarts the API server. */
    async function changeManifest(host: string): Promise<void> {
        const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
        await cluster.lab.ssh(host, `sed -i 's/^  annotations:$/&\\n    test: "${Date.now()}"/' ${manifest}`);
    }

    /** Masters to which nginx forwards no requests. */
    async function down(): Promise<string[]> {
        const { stdout } = await cluster.lab.ssh(
            "lb",
            "sed -n 's/^ *server .* down; # //p' /etc/kubeadm-ha/nginx.conf",
        );
        return stdout.split("\n").filter(Boolean);
    }

    /** Waits until nginx forwards requests to all masters except these, and prints how long that took. */
    async function until(expected: string[]): Promise<void> {
        const started = Date.now();
        for (let now = await down(); now.join() !== expected.join(); now = await down()) {
            assert.ok(
                Date.now() - started < 120_000,
                `down: ${now.join() || "none"}, not ${expected.join() || "none"}`,
            );
            await sleep(200);
        }
        console.log(
            `      (down: ${expected.join() || "none"}, after ${((Date.now() - started) / 1000).toFixed(1)} s)`,
        );
    }
}
