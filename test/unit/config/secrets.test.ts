import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { planCluster } from "../../../config/clusterPlan";
import { effectiveConfig } from "../../../config/effectiveConfig";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { readStack } from "../../../config/stackConfig";
import { ConfigError } from "../../../config/validation/configError";
import { isPublicSetting } from "../../../config/validation/publicSettings";
import { rememberedSecrets, rememberSecrets, type Secret } from "../../../config/validation/secrets";
import { sayPath } from "../../../config/validation/settingPath";
import { check } from "../../../config/validation/validate";
import { projectFolder } from "../../../toolchain/projectState";
import { externalCa, hostKey, smallCluster } from "../../support/configs/examples";
import { type TextSetting, textSettings } from "../../support/configs/freeText";
import { register } from "../../support/engine/register";

const key = "kubeadm-ha:cluster";
const mark = "zq7marked9x";
const wellFormed = [mark, `https://${mark}.example.com`, `${mark}.example.com:6443`, `9.9.9${mark}`];
const malformed = `\\${"x ".repeat(32)}${mark} "$\n  - [${mark}`;
const isMarked = new RegExp(mark.slice(0, 6), "i");

const base = smallCluster({ masters: [{ name: "m1", host: "192.0.2.11", hostKey }], network: { cni: "none" } });
const members = [{ name: "e1", host: "192.0.2.31", hostKey }];
const virtualIp = { address: "192.0.2.100" };
const loadBalancers = ["9", "10"].map((end) => ({ name: `lb${end}`, host: `192.0.2.${end}`, hostKey }));
const bastion = { host: "192.0.2.1", hostKey };
const etcd = { topology: "external" as const, hosts: members };
/** Configurations that have what a setting needs beside it, by its path. */
const surroundings: [RegExp, ClusterConfig][] = [
    [/^cluster\.containerd\./, { ...base, etcd }],
    [/^cluster\.pki\.external\./, { ...base, pki: { external: externalCa } }],
    [
        /^cluster\.(etcd\.|loadBalancers|virtualIp|packages\.(url|sha256))/,
        { ...base, etcd, loadBalancer: undefined, loadBalancers, virtualIp },
    ],
    [/./, { ...base, ssh: { bastion } }],
];

const pathOf = ({ path }: TextSetting): string => sayPath("cluster", path);
const surroundingsOf = (setting: TextSetting): ClusterConfig =>
    surroundings.filter(([paths]) => paths.test(pathOf(setting)))[0][1];
const markFor = ({ path, pattern }: TextSetting): string | undefined =>
    path.includes("patches") ? `metadata: {labels: {a: ${mark}}}` : wellFormed.find((one) => pattern.test(one));

/** Returns the error, or the warnings and what `npm run config` shows. */
function said(input: unknown): string {
    try {
        const config = input as ClusterConfig;
        return JSON.stringify([planCluster(config).warnings, effectiveConfig(config, {})]);
    } catch (error) {
        assert.ok(error instanceof ConfigError, String(error));
        return error.message + JSON.stringify(error.mistakes);
    }
}

describe("secrets in the setting cluster", () => {
    let folder: string;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "secrets-"));
        symlinkSync(join(projectFolder, "test"), join(folder, "test"));
        process.chdir(folder);
    });
    after(() => {
        process.chdir(projectFolder);
        rmSync(folder, { recursive: true });
    });
    afterEach(() => {
        rememberSecrets([]);
        pulumi.runtime.setAllConfig({});
    });

    /** Reads a stack as the engine passes it: decrypted, with the names of the settings that contain a secret. */
    function read(cluster: unknown, stackFile: object): ClusterConfig {
        writeFileSync(`Pulumi.${pulumi.getStack()}.yaml`, JSON.stringify(stackFile));
        pulumi.runtime.setAllConfig({ [key]: JSON.stringify(cluster) }, [key]);
        const { sshPrivateKey, sshPrivateKeyPassword, sudoPassword, sudoPasswords, ...rest } = readStack(
            new pulumi.Config("kubeadm-ha"),
        );
        const { masterCount, etcdClientKey, s3SecretAccessKey, ...config } = rest;
        return config;
    }

    // Workers have the schema of masters.
    const settings = textSettings().filter(({ path }) => path[0] !== "workers");

    it("are those that the stack's file has encrypted", () => {
        const cluster = (value: unknown): object => ({ ...base, containerd: { a: [{ b: value }], c: "plain" } });
        read(cluster(mark), { config: { [key]: cluster({ secure: "v1:x" }) } });
        assert.deepEqual(rememberedSecrets(), [{ path: "cluster.containerd.a[0].b", value: mark }]);
    });

    it("are in no error, warning or list of settings, whichever setting has one", () => {
        assert.ok(settings.length > 100);
        const told = settings.flatMap((setting) =>
            [markFor(setting) ?? mark, malformed].flatMap((value) => {
                rememberSecrets([{ path: pathOf(setting), value }]);
                const found = said(setting.set(surroundingsOf(setting), value)).match(/.{0,80}zq7.{0,40}/i);
                return found ? [`${pathOf(setting)}: ${found}`] : [];
            }),
        );
        assert.deepEqual(told, []);
    });

    it("are in no error that quotes a short part of them", () => {
        const value = "zq7a: 1\nzq7a: 2\n";
        rememberSecrets([{ path: sayPath("cluster", ["kubeadm", "patches", "etcd.yaml"]), value }]);
        const words = said({ ...base, kubeadm: { patches: { "etcd.yaml": value } } });
        assert.match(words, /repeats the key/);
        assert.doesNotMatch(words, /zq7/);
    });

    it("are not listed if they are in the query of a URL", () => {
        const words = said({ ...base, network: { cni: { manifest: `https://example.com/cni.yaml?token=${mark}` } } });
        assert.match(words, /example\.com\/cni\.yaml/);
        assert.doesNotMatch(words, isMarked);
    });

    it("are in no plain input of a resource, whichever setting has one", async () => {
        // A cluster takes long to register, so each has as many secrets as fit together.
        const clusters = new Map<object, { config: unknown; secrets: Secret[] }>();
        for (const [number, setting] of settings.entries()) {
            const [path, around] = [pathOf(setting), surroundingsOf(setting)];
            const value = markFor(setting)?.replace(mark, `${mark}${number}`);
            const { config = around, secrets = [] } = clusters.get(around) ?? {};
            const isFile = /(File|\.file|knownHosts|manifest)$/.test(path);
            if (
                value &&
                !isFile &&
                !isPublicSetting(path) &&
                "config" in check(setting.set(config, value), undefined)
            ) {
                clusters.set(around, { config: setting.set(config, value), secrets: [...secrets, { path, value }] });
            }
        }
        assert.equal(clusters.size, surroundings.length);
        for (const { config, secrets } of clusters.values()) {
            rememberSecrets(secrets);
            const cluster = config as ClusterConfig;
            const key = cluster.snapshots?.s3 && { s3SecretAccessKey: "key" };
            const resources = await register(["c", { ...cluster, ...key }]);
            assert.match(JSON.stringify(resources), isMarked);
            const plain = resources.filter((one) => isMarked.test(JSON.stringify(one, withoutSecrets)));
            assert.deepEqual(
                plain.map(({ name }) => name),
                [],
            );
        }
    });

    it("get a warning where they cannot be kept", () => {
        rememberSecrets([{ path: "cluster.workers[0].host", value: "192.0.2.21" }]);
        assert.match(said(base), /cluster\.workers\[0\]\.host cannot be kept secret/);
    });

    it("are all free text, if the stack's file does not tell which they are", () => {
        const cluster = { ...base, containerd: { password: mark }, audit: "none", proxy: { http: "http://p:1" } };
        for (const file of [{}, { environment: ["prod"], config: { [key]: { proxy: { http: { secure: "x" } } } } }]) {
            assert.doesNotMatch(JSON.stringify(effectiveConfig(read(cluster, file), {})), isMarked);
            const paths = rememberedSecrets().map(({ path }) => path);
            assert.deepEqual(
                paths.filter((path) => !path.endsWith(".hostKey")),
                ["cluster.containerd.password", "cluster.proxy.http"],
            );
        }
    });
});

describe("a password in a URL that is not set as a secret", () => {
    it("is not in the error about a proxy", () => {
        const users = [`ops:${mark}`, mark, `ops:a@${mark}`, `ops:a/b "${mark}`, `ops:${mark.repeat(9)}`];
        for (const http of [...users.map((user) => `http://${user}@proxy:3128`), `ops:${mark}@proxy:3128`]) {
            assert.throws(
                () => planCluster({ ...base, proxy: { http } }),
                ({ message }: Error) => message.includes("[secret]@proxy:3128") && !isMarked.test(message),
                http,
            );
        }
    });

    it("is not in the list of settings, unlike an image's digest", () => {
        const packages = { source: "bundle" as const, url: `https://ops:${mark}@example.com/bundle` };
        const containerd = { image: "pause:3.10@sha256:0123", mirror: "https://example.com:5000/a@b" };
        const values = effectiveConfig({ ...base, packages, containerd }, {}).map(({ value }) => value);
        for (const value of ["https://[secret]@example.com/bundle", ...Object.values(containerd)]) {
            assert.ok(values.includes(value), value);
        }
    });
});

function withoutSecrets(_: string, value: unknown): unknown {
    return pulumi.runtime.isRpcSecret(value) ? undefined : value;
}
