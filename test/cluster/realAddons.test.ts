import { strict as assert } from "node:assert";
import { execFileSync, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { waitFor } from "../../components/pulumi/waiting";
import { certManagerImages } from "../../lab/exampleImages";
import { writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { kubectlPath } from "../../toolchain/locate";
import { codeBelow } from "../support/docs";
import { importImages } from "../support/lab/addonImages";
import { metricsServerImage, withBuiltChart } from "../support/lab/builtAddons";
import { cluster, describePart } from "../support/lab/parts";
import { freePort } from "../support/port";

const issuers = `
{ apiVersion: cert-manager.io/v1, kind: Issuer, metadata: { name: own }, spec: { selfSigned: {} } }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: shop }
spec: { secretName: shop, commonName: shop.example.com, issuerRef: { name: own } }
`;

describePart("real add-ons", { hosts: ["m1", "w1"] }, () => {
    const monitoring = (language) => codeBelow("docs/status.md", "Monitor the control plane", language);
    const example = (heading) => parse(codeBelow("docs/addons.md", heading, "yaml")[0]);

    it("are installed in one run, and cert-manager issues a Certificate", async () => {
        await provideImages();
        const [metrics, certificates] = ["metrics-server", "Add-ons that need another one"].map(example);
        const [settings, reader] = monitoring("yaml");
        cluster.change(cluster.kubeadmWith({ ...metrics.kubeadm, ...parse(settings).kubeadm }));
        // The program that starts the controllers has no endpoint for this probe.
        const { manifest: values } = cluster.manifest("values", "livenessProbe: { enabled: false }");
        cluster.up({
            addons: [
                withBuiltChart(metrics.addons[0]),
                { ...withBuiltChart(certificates.addons[0]), valuesFiles: [values] },
                { ...cluster.manifest("issuers", issuers), namespace: "shop" },
                cluster.manifest("reader", reader),
            ],
        });
        cluster.kubectl("--namespace=shop", "wait", "certificate/shop", "--for=condition=Ready", "--timeout=60s");
        await cluster.isSettled();
    });

    it("let 'kubectl top' answer", async () => {
        await eventually(() => assert.match(cluster.kubectl("top", "nodes"), /^m1 +\d+m.*^w1 +\d+m/ms));
    });

    it("let Debian's Prometheus scrape the control plane", async () => {
        const { folder: cwd } = cluster.stack;
        const env = {
            ...process.env,
            KUBECONFIG: cluster.kubeconfigFile(),
            PATH: `${dirname(kubectlPath())}:${process.env.PATH}`,
        };
        // An installed package would start a service on this machine.
        const unpack = "apt-get download prometheus && dpkg-deb --extract prometheus_*.deb prometheus";
        execFileSync("sh", ["-ec", `${monitoring("sh")[0]}${unpack}`], { cwd, env, stdio: "pipe" });
        const config = monitoring("yaml")[2].replaceAll("192.0.2.11", cluster.addressOf("m1"));
        writeFileSync(join(cwd, "prometheus.yml"), `${config}global: { scrape_interval: 5s }\n`);
        const address = `127.0.0.1:${await freePort("127.0.0.1")}`;
        const args = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
        const server = spawn("prometheus/usr/bin/prometheus", args, { cwd, stdio: "ignore" });
        await eventually(async () => {
            const { data } = await (await fetch(`http://${address}/api/v1/targets`)).json();
            assert.equal(data.activeTargets.map(({ health, lastError }) => health + lastError).join(), "up,up,up,up");
        }).finally(() => server.kill());
        assert.equal(
            (await fetch(`http://${cluster.addressOf("m1")}:2381/v3/kv/range`, { method: "POST" })).status,
            404,
        );
    });

    async function eventually(check) {
        assert.deepEqual(await waitFor(async () => (await check()) ?? [], 120), []);
    }

    async function provideImages() {
        const images = await Promise.all([metricsServerImage(), ...certManagerImages()]);
        await writeImageArchive(join(cluster.stack.folder, "images.tar"), images);
        await importImages(
            cluster.lab,
            "w1",
            cluster.stack.folder,
            images.map(({ name }) => name),
        );
    }
});
