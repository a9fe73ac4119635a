import { Command } from "commander";
import { ensureTools } from "../toolchain/buildTools";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { runMain } from "../toolchain/runMain";
import { git } from "./support/git";
import { formatNames, formats } from "./support/states/formats";
import { recordStates } from "./support/states/record";

runMain(async () => {
    const command = new Command("npm run test:record-release --")
        .description("Adds the states that a commit writes to test/fixtures/states. Existing files stay as they are.")
        .argument("<commit>", "one of test/support/states/formats.ts")
        .parse();
    const [commit] = command.args;
    const hash = git("rev-parse", "--verify", `${commit}^{commit}`);
    const format =
        formatNames.find((name) => hash.startsWith(formats[name].commit)) ??
        command.error(`${commit} is the commit of no format. Add it to test/support/states/formats.ts.`);
    ensureTools(["sshd", "ssh-keygen"]);
    await ensure(...pulumiPieces, "bundle");
    await recordStates(format);
    return 0;
});
