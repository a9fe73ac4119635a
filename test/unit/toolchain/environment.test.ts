import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pieceFolder, pulumiEnvironment } from "../../../toolchain/locate";
import { pieceNamed, piecePlaces } from "../../../toolchain/piecePlaces";
import { pieces } from "../../../toolchain/pieces";
import { dropSaltOfAnotherPassphrase, stateFolder } from "../../../toolchain/projectState";
import { temporaryCache } from "./temporaryCache";

describe("environment of the Pulumi engine", () => {
    const { folder } = temporaryCache();
    const exported = { ...process.env };

    const engineFolder = () => piecePlaces(pieceNamed("pulumi", pieces), pieces).finished;

    beforeEach(() => {
        for (const name of Object.keys(process.env).filter((each) => each.startsWith("PULUMI_"))) {
            delete process.env[name];
        }
        mkdirSync(engineFolder(), { recursive: true });
    });
    afterEach(() => {
        const cache = process.env.KUBEADM_HA_CACHE;
        process.env = { ...exported, KUBEADM_HA_CACHE: cache };
    });

    it("keeps the state in the project and plugins in the cache, and skips update checks", () => {
        const environment = pulumiEnvironment();
        assert.equal(environment.PATH?.split(":")[0], join(engineFolder(), "bin"));
        assert.equal(environment.PULUMI_HOME, join(folder(), "cache", "pulumi-home"));
        assert.equal(environment.PULUMI_BACKEND_URL, `file://${join(stateFolder(), "pulumi")}`);
        assert.equal(environment.PULUMI_CONFIG_PASSPHRASE_FILE, join(stateFolder(), "passphrase"));
        assert.equal(environment.PULUMI_SKIP_UPDATE_CHECK, "true");
        assert.equal(environment.PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION, "true");
        assert.equal(environment.PULUMI_PARALLEL, "100");
    });

    it("allows null in a chart's values only for a Kubernetes plugin that is built here", () => {
        const { history } = piecePlaces(pieceNamed("pulumi-resource-kubernetes", pieces), pieces);
        mkdirSync(dirname(history), { recursive: true });
        const settings = pieceNamed("pulumi-resource-kubernetes", pieces).sources.map(({ title }) => {
            writeFileSync(history, JSON.stringify({ source: title }));
            return pulumiEnvironment().KUBEADM_HA_ALLOW_NULL_VALUES;
        });
        assert.deepEqual(settings, [undefined, undefined, "true"]);
    });

    it("keeps the backend, passphrase and parallelism that the user has exported", () => {
        process.env.PULUMI_BACKEND_URL = "s3://states";
        process.env.PULUMI_PARALLEL = "7";
        process.env.PULUMI_CONFIG_PASSPHRASE = "";
        const environment = pulumiEnvironment();
        assert.equal(environment.PULUMI_BACKEND_URL, "s3://states");
        assert.equal(environment.PULUMI_PARALLEL, "7");
        assert.equal(environment.PULUMI_CONFIG_PASSPHRASE, "");
        assert.equal(environment.PULUMI_CONFIG_PASSPHRASE_FILE, undefined);
    });

    it("prefers a test's own backend and passphrase", () => {
        process.env.PULUMI_BACKEND_URL = "s3://states";
        process.env.PULUMI_CONFIG_PASSPHRASE = "exported";
        const environment = pulumiEnvironment({ backend: "file:///tmp/test", passphraseFile: "/tmp/test/passphrase" });
        assert.equal(environment.PULUMI_BACKEND_URL, "file:///tmp/test");
        assert.equal(environment.PULUMI_CONFIG_PASSPHRASE, undefined);
        assert.equal(environment.PULUMI_CONFIG_PASSPHRASE_FILE, "/tmp/test/passphrase");
    });

    it("fails with the command to run if an artifact is missing", () => {
        assert.throws(
            () => pieceFolder("pulumi-resource-tls"),
            /has not been made.*npm run toolchain -- pulumi-resource-tls/,
        );
    });

    it("removes the salt of a lost passphrase only from a configuration without secrets", () => {
        const config = join(folder(), "Pulumi.dev.yaml");
        const plain = "config:\n  kubeadm-ha:masterCount: 3\n";
        writeFileSync(config, `${plain}encryptionsalt: v1:abc=:v1:def\n`);
        dropSaltOfAnotherPassphrase(config);
        assert.equal(readFileSync(config, "utf8"), plain);
        const withSecret = "config:\n  kubeadm-ha:password:\n    secure: v1:x\nencryptionsalt: v1:abc=\n";
        writeFileSync(config, withSecret);
        dropSaltOfAnotherPassphrase(config);
        assert.equal(readFileSync(config, "utf8"), withSecret);
    });
});
