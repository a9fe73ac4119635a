import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { Backend } from "../../../cli/init/backend";
import { ciSetUp } from "../../../cli/init/ci";
import { type Project, writeAll } from "../../../cli/init/project";
import { projectFolder } from "../../../toolchain/projectState";

describe("init --ci", () => {
    const start = process.cwd();
    const s3: Pick<Backend, "url" | "needsPassphrase" | "secretsProvider"> = {
        url: "s3://state",
        needsPassphrase: true,
    };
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
        const { files, advice } = ciSetUp(system, stack, { fullStackName: () => stack, ...backend });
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

        it(`${system}: runs the script of a clone, which has no compiled command`, () => {
            assert.match(setUp(system).text, /npm run -s check-plan -- /);
        });

        it(`${system}: gets its secrets from a protected environment of the stack`, () => {
            const { text, advice } = setUp(system);
            const workflow = parse(text);
            const { environment } = (workflow.jobs ?? workflow)["preview-prod"];
            assert.equal(environment?.name, "preview-prod");
            assert.match(advice, /create the environment preview-prod, .*only that environment .*_PASSPHRASE/);
        });

        it(`${system}: asks for the variables of the project's backend`, () => {
            const variables = ({ text }) => [...new Set(text.match(/PULUMI_(BACKEND|ACCESS|CONFIG)\w+/g))];
            const cloud = { url: "https://app.pulumi.com/acme", needsPassphrase: false };
            assert.deepEqual(variables(setUp(system)), ["PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE"]);
            assert.deepEqual(variables(setUp(system, "prod", cloud)), ["PULUMI_ACCESS_TOKEN"]);
        });

        it(`${system}: asks for the credentials of the bucket and of the key service`, () => {
            const aws = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];
            for (const [url, secretsProvider, wanted] of [
                ["s3://state", undefined, [...aws, "AWS_REGION"]],
                ["s3://state?region=eu-west-1", "awskms://alias/a?region=eu-west-1", aws],
                ["gs://state", "passphrase", ["GOOGLE_CREDENTIALS"]],
                ["azblob://state", undefined, ["AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_KEY"]],
                ["https://app.pulumi.com/acme", "hashivault://a", ["VAULT_ADDR", "VAULT_TOKEN"]],
            ] as const) {
                const { text, advice } = setUp(system, "prod", { url, secretsProvider, needsPassphrase: false });
                for (const said of [text, advice]) {
                    assert.deepEqual([...new Set(said.match(/(AWS|GOOGLE|AZURE|VAULT)_\w+/g))], wanted);
                }
            }
        });

        it(`${system}: writes a nightly job with an environment of its own, also for a project that has the preview`, () => {
            const [preview, [file, text]] = setUp(system, "north").files;
            const workflow = parse(text);
            assert.equal((workflow.jobs ?? workflow)["nightly-north"].environment.name, "nightly-north");
            assert.match(text, /status -- --stack north .*snapshot -- --stack north --test/s);
            assert.match(text, /schedule.*SSH_PRIVATE_KEY.*AWS_SECRET_ACCESS_KEY/s);
            assert.doesNotMatch(text, /prod|init --ci|pull_request|merge_request/);
            writeAll(new Map([[preview[0], "preview-north: {}\n"]]), () => {});
            const { files, advice } = setUp(system, "north");
            assert.deepEqual([...files.keys()], [file]);
            assert.match(advice, /environment nightly-north, .*SSH_PRIVATE_KEY.*must reach the hosts/);
            assert.equal(advice.includes(`include: [{ local: ${file} }]`), system === "gitlab");
        });

        it(`${system}: keeps a workflow that exists`, () => {
            const { files, file, text } = setUp(system);
            writeAll(files, () => {});
            writeFileSync(file, `${text}# edited\n`);
            assert.equal(setUp(system).files.size, 0);
            assert.match(setUp(system).advice, /exists, and stays as it is/);
        });
    }

    it("gitlab: waits for somebody to start the job, and blocks the merge until then", () => {
        const [rule] = parse(setUp("gitlab").text)["preview-prod"].rules;
        assert.deepEqual([rule.when, rule.allow_failure], ["manual", false]);
    });

    it("gitlab: includes the nightly job in a new pipeline", () => {
        const { files, text, advice } = setUp("gitlab");
        assert.deepEqual(parse(text).include, [{ local: [...files.keys()][1] }]);
        assert.doesNotMatch(advice, /Add this/);
    });

    it("pins the same versions in the nightly job as in the preview", () => {
        for (const system of ["github", "gitlab"]) {
            const pins = [...setUp(system).files.values()].map((text) => text.match(/\d+\.\d+\.\d+|@v\d+/g));
            assert.deepEqual(pins[1], pins[0]);
        }
    });

    it("takes keys from GitHub's secrets, and the region from its variables", () => {
        assert.match(setUp("github").text, /AWS_SECRET_ACCESS_KEY: \$\{\{ secrets\.AWS_SECRET_ACCESS_KEY \}\}/);
        assert.match(setUp("github").text, /AWS_REGION: \$\{\{ vars\.AWS_REGION \}\}/);
    });

    it("names the organization on Pulumi Cloud, because CI can have another default", () => {
        // The answers are those of pulumi/pulumi 3.279.0, pkg/cmd/pulumi: whoami/whoami.go and org/org.go.
        const cli = `case $1 in whoami) echo '{"user":"ann","url":"'$URL'"}' ;; org) echo "$ORG" ;; *) echo '[]' ;; esac`;
        writeFileSync("pulumi", `#!/bin/sh\n${cli}\n`, { mode: 0o755 });
        for (const [URL, ORG, stack, wanted] of [
            ["https://app.pulumi.com/ann", "acme", "prod", "acme/kubeadm-ha/prod"],
            ["https://app.pulumi.com/ann", "No Default Org Specified", "prod", "ann/kubeadm-ha/prod"],
            ["https://app.pulumi.com/ann", "acme", "other/prod", "other/prod"],
            ["s3://state", "", "prod", "prod"],
        ]) {
            const backend = new Backend({ PATH: root, PULUMI_CONFIG_PASSPHRASE: "", URL, ORG }, stack, {
                stackSettings: {},
            } as Project);
            const [[file, text]] = ciSetUp("github", stack, backend).files;
            assert.deepEqual(text.match(/(?<=--stack )\S+/g), [wanted, wanted]);
            assert.equal(file, `.github/workflows/preview-${stack.replace("/", "-")}.yml`);
        }
    });

    it("uses no action that needs Node.js 20, which GitHub has retired", () => {
        // The first versions whose action.yml has `using: node24`.
        const first = { "actions/checkout": 5, "actions/setup-node": 5, "pulumi/actions": 7 };
        const folder = join(projectFolder, "examples", "ci");
        const examples = readdirSync(folder).map((file) => readFileSync(join(folder, file), "utf8"));
        const used = [...examples.join("").matchAll(/uses: (\S+)@v(\d+)/g)];
        assert.deepEqual([...new Set(used.map(([, action]) => action))].sort(), Object.keys(first));
        for (const [line, action, version] of used) {
            assert.ok(Number(version) >= first[action], line);
        }
    });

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

    it("warns of a state that only this machine has", () => {
        assert.match(setUp("github", "prod", { ...s3, url: "file://~" }).advice, /Warning: the state is in a folder/);
    });

    it("leaves no folder if init fails", () => {
        assert.throws(() => writeAll(setUp("github").files, () => assert.fail("no stack")), /no stack/);
        assert.deepEqual(readdirSync("."), [".git"]);
    });
});
