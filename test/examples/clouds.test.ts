import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { installNpmPackage } from "../support/engine/npmPackage";
import { TestStack } from "../support/engine/stack";

const onMocks = `
const { runtime } = require("@pulumi/pulumi");
let count = 0;
const newResource = ({ type, name, inputs }) => {
    console.log(name);
    return { id: name, state: { ...inputs, ...(type.startsWith("hcloud:") && { ipv4Address: "192.0.2." + ++count }) } };
};
runtime.setAllConfig({ "example:publicKey": "ssh-ed25519 AAAA" });
runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "example", "test", true).then(() => require("./index.js")());`;

/** No suite has this test, because it downloads the providers' SDKs. */
for (const name of ["hetzner", "proxmox"]) {
    describe(`examples/${name}`, function () {
        this.timeout(600_000);

        let stack: TestStack;
        after(() => stack?.remove());

        it("fits the types of its SDK, and plans its machines and their cluster on mocks", () => {
            stack = new TestStack(name, `examples/${name}`);
            installNpmPackage(stack);
            const cwd = stack.programFolder;
            execFileSync("npx", ["tsc"], { cwd, stdio: "inherit" });
            const names = execFileSync(process.execPath, ["--eval", onMocks], { cwd, encoding: "utf8" }).split("\n");
            for (const wanted of ["m3-g1", "prod-lb-machine", "prod-m3-g1-join", "prod-w2-g1-check-machine"]) {
                assert.ok(names.includes(wanted), `${wanted} is not in ${names}`);
            }
        });
    });
}
