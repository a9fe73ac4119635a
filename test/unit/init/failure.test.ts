import { strict as assert } from "node:assert";
import { NoTerminal } from "../../../cli/confirm";
import { init } from "../../../cli/init/main";
import { ConfigError } from "../../../config/validation/configError";
import { projectFolder } from "../../../toolchain/projectState";

describe("an error of init", () => {
    const start = process.cwd();
    after(() => process.chdir(start));

    async function addsAssurance(error: Error): Promise<boolean> {
        const options = { stack: "prod", cwd: projectFolder, master: ["192.0.2.11"], loadBalancer: ["192.0.2.10"] };
        await assert.rejects(
            init(options, () => Promise.reject(error)),
            (thrown) => thrown === error,
        );
        return error.message.endsWith("\nNothing was written.");
    }

    it("says that nothing was written, unless it is of a kind that says so itself", async () => {
        assert.ok(await addsAssurance(new Error("the host said: nothing was changed")));
        assert.ok(!(await addsAssurance(new ConfigError([{ path: "cluster", words: "is missing" }]))));
        assert.ok(!(await addsAssurance(new Error("with advice", { cause: new NoTerminal() }))));
    });
});
