import { Command } from "commander";
import { ensureTools } from "../toolchain/buildTools";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { runMain } from "../toolchain/runMain";
import { recordRelease } from "./support/engine/release";

runMain(async () => {
    const [version] = new Command("npm run test:record-release --")
        .description("Adds the state that this version creates to test/fixtures.")
        .argument("<version>", "for example 0.2.0")
        .parse().args;
    ensureTools(["sshd", "ssh-keygen"]);
    await ensure(...pulumiPieces);
    await recordRelease(version);
    return 0;
});
