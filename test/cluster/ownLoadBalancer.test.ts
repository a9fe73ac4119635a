import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFolder } from "../../toolchain/projectState";
import { cluster, describePart } from "../support/lab/parts";

describePart("user-provided load balancer", { hosts: ["m1"], creates: true }, () => {
    const haproxy = "w3";
    const own = () => ({ loadBalancer: undefined, endpoint: `${cluster.addressOf(haproxy)}:6443` });
    const backends = () => cluster.masters.map((name) => `${cluster.addressOf(name)}:6443`);

    it("is HAProxy with the example's configuration", async () => {
        const example = readFileSync(join(projectFolder, "examples", "load-balancer", "haproxy.cfg"), "utf8");
        const stdin = example.replaceAll("192.0.2", cluster.lab.subnet);
        await cluster.lab.up([haproxy]);
        await cluster.lab.ssh(haproxy, "cat >/etc/haproxy/haproxy.cfg && systemctl restart haproxy", { stdin });
        cluster.up(own());
        await cluster.hasItsHosts();
    });

    it("gets the new list of backends in the preview, and new masters without failed requests", async () => {
        await cluster.add("m2", "m3");
        const run = await cluster.underWrites(() =>
            assert.match(cluster.up(), new RegExp(`must forward to ${backends().join(", ")}`)),
        );
        assert.deepEqual(JSON.parse(cluster.stack.output("backends")), backends());
        assert.deepEqual(run.watchBreaks, []);
    });

    it("is checked: 'npm run check' names a master that it does not lead to", async () => {
        const findingsOf = () =>
            cluster.stack
                .check()
                .reports.flatMap(({ name, findings }) =>
                    findings.filter(({ words }) => words.includes("endpoint leads to")).map(() => name),
                );
        assert.deepEqual(findingsOf(), []);
        const change = (words: string) =>
            cluster.lab.ssh(haproxy, `sed -i '${words}' /etc/haproxy/haproxy.cfg && systemctl reload haproxy`);
        await change("s/^ *server m2/#&/");
        assert.deepEqual(findingsOf(), ["m2"]);
        await change("s/^#\\( *server\\)/\\1/");
    });

    it("routes around masters that restart for new settings, without failed requests", async () => {
        const apiServer = { extraArgs: [{ name: "v", value: "1" }] };
        await cluster.underWrites(() => cluster.up(cluster.kubeadmWith({ clusterConfiguration: { apiServer } })));
        await cluster.isSettled();
        cluster.upWithHosts({ m3: null });
    });

    it("gives way to a load balancer of kubeadm-ha and back, without failed requests", async () => {
        const loadBalancer = { host: cluster.addressOf("lb") };
        await cluster.underWrites(() => cluster.up({ loadBalancer, endpoint: undefined }));
        assert.equal(cluster.stack.output("endpoint"), `${loadBalancer.host}:6443`);
        await cluster.underWrites(() => cluster.up({ ...own(), loadBalancer }));
        await cluster.underWrites(() => cluster.up(own()));
        await cluster.isSettled();
    });
});
