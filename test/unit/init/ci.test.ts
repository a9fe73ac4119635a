import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { ciSetUp } from "../../../cli/init/ci";
import { writeAll } from "../../../cli/init/project";

describe("init --ci", () => {
    const start = process.cwd();
    const s3 = { url: "s3://state", needsPassphrase: true };
    let root: string;
    beforeEach(() => {
        root = mkdtempSync(join(tmpdir(), "init-ci-"));
        process.chdir(root);
        mkdirSync(".git");
    });
    afterEach(() => {
        process.chdir(start);
        rmSync(root, { recursive: true });
    });

    const installFrom = (resolved) =>
        writeFileSync("package-lock.json", JSON.stringify({ packages: { "node_modules/kubeadm-ha": { resolved } } }));

    function setUp(system, stack = "prod", backend = s3) {
        const { files, advice } = ciSetUp(system, stack, backend);
        const [[file, text] = []] = files;
        return { files, file, text, advice: advice.join("\n") };
    }

    for (const system of ["github", "gitlab"]) {
        it(`${system}: names the stack, and installs as the package's source needs it`, () => {
            installFrom("file:kubeadm-ha-0.3.0.tgz");
            const { text, advice } = setUp(system, "acme/north.1");
            assert.equal(text.match(/--stack acme\/north\.1 /g).length, 2);
            assert.doesNotMatch(text, /prod|init --ci/);
            assert.match(text, /npm ci --ignore-scripts$/m);
            assert.doesNotMatch(advice, /Warning/);
            installFrom("git+ssh://git@example.com/kubeadm-ha.git#0123");
            assert.match(setUp(system).text, /[-:] npm ci --allow-git=root$/m);
        });

        it(`${system}: asks for the variables of the project's backend`, () => {
            const variables = ({ text }) => [...new Set(text.match(/PULUMI_(BACKEND|ACCESS|CONFIG)\w+/g))];
            const cloud = { url: "https://app.pulumi.com/acme", needsPassphrase: false };
            assert.deepEqual(variables(setUp(system)), ["PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE"]);
            assert.deepEqual(variables(setUp(system, "prod", cloud)), ["PULUMI_ACCESS_TOKEN"]);
        });

        it(`${system}: keeps a workflow that exists`, () => {
            const { files, file, text } = setUp(system);
            writeAll(files, () => {});
            writeFileSync(file, `${text}# edited\n`);
            assert.equal(setUp(system).files.size, 0);
            assert.match(setUp(system).advice, /exists, and stays as it is/);
        });
    }

    it("writes to the top of the repository for a project in a folder of it", () => {
        mkdirSync("our infra");
        process.chdir("our infra");
        const [github, gitlab] = [setUp("github"), setUp("gitlab")];
        assert.deepEqual([github.file, gitlab.file], ["../.github/workflows/preview-prod.yml", "../.gitlab-ci.yml"]);
        assert.equal(parse(github.text).jobs["preview-prod"].defaults.run["working-directory"], "our infra");
        assert.match(github.text, /cache-dependency-path: our infra\/package-lock.json/);
        assert.equal(parse(gitlab.text)["preview-prod"].before_script[0], "cd './our infra'");
    });

    it("writes a file to include if GitLab has another pipeline", () => {
        writeFileSync(".gitlab-ci.yml", "build: { script: make }\n");
        const { file, advice } = setUp("gitlab");
        assert.equal(file, ".gitlab/preview-prod.yml");
        assert.match(advice, /include: \[\{ local: .gitlab\/preview-prod.yml/);
    });

    it("warns of a state or a package that only this machine has", () => {
        assert.match(setUp("github", "prod", { ...s3, url: "file://~" }).advice, /Warning: the state is in a folder/);
        for (const source of ["git+file:///src/kubeadm-ha#0123", "file:../kubeadm-ha-0.3.0.tgz"]) {
            installFrom(source);
            assert.match(setUp("github").advice, /which CI does not have/);
        }
    });

    it("leaves no folder if init fails", () => {
        assert.throws(() => writeAll(setUp("github").files, () => assert.fail("no stack")), /no stack/);
        assert.deepEqual(readdirSync("."), [".git"]);
    });
});
