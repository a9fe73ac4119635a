import { strict as assert } from "node:assert";
import { execFileSync, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { waitFor } from "../../components/pulumi/waiting";
import { hostArchitecture } from "../../toolchain/kubernetes/architecture";
import { composeImage, layerOf, writeImageArchive } from "../../toolchain/kubernetes/ociImage";
import { fileEntry } from "../../toolchain/kubernetes/tar";
import { kubectlPath, pieceFolder } from "../../toolchain/locate";
import { codeBelow } from "../support/docs";
import { importImages } from "../support/lab/addonImages";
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
    const built = (...path) => join(pieceFolder("addons"), ...path);
    const local = (addon) => ({
        ...addon,
        chart: built("charts", addon.name),
        repository: undefined,
        version: undefined,
    });

    it("are installed in one run, and cert-manager issues a Certificate", async () => {
        await provideImages();
        const [metrics, certificates] = ["metrics-server", "Add-ons that need another one"].map(example);
        const [settings, reader] = monitoring("yaml");
        cluster.change(cluster.kubeadmWith({ ...metrics.kubeadm, ...parse(settings).kubeadm }));
        // The program that starts the controllers has no endpoint for this probe.
        const { manifest: values } = cluster.manifest("values", "livenessProbe: { enabled: false }");
        cluster.up({
            addons: [
                local(metrics.addons[0]),
                { ...local(certificates.addons[0]), valuesFiles: [values] },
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

    /** Under the names that the charts in the modules have by default. */
    async function provideImages() {
        const image = async (name, program, ...args) =>
            composeImage({
                name,
                architecture: hostArchitecture(),
                created: "2026-01-01T00:00:00Z",
                config: { Entrypoint: [`/${program}`, ...args], User: "1000" },
                layers: [await layerOf([fileEntry(program, built("bin", program), 0o755)])],
            });
        const images = await Promise.all([
            image("registry.k8s.io/metrics-server/metrics-server:v0.8.1", "metrics-server"),
            ...["controller", "webhook", "cainjector", "startupapicheck"].map((part) =>
                image(`quay.io/jetstack/cert-manager-${part}:v0.0.0`, "cert-manager", part),
            ),
        ]);
        await writeImageArchive(join(cluster.stack.folder, "images.tar"), images);
        await importImages(
            cluster.lab,
            "w1",
            cluster.stack.folder,
            images.map(({ name }) => name),
        );
    }
});
