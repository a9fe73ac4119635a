import { ensureTools } from "../toolchain/buildTools";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { runMain } from "../toolchain/runMain";
import { recordRelease } from "./support/engine/release";

/** npm run test:record-release -- VERSION: adds the state that this version creates to test/fixtures. */
runMain(async () => {
    const [version] = process.argv.slice(2);
    if (!version) {
        throw new Error("give the version: npm run test:record-release -- 0.2.0");
    }
    ensureTools(["sshd", "ssh-keygen"]);
    await ensure(...pulumiPieces);
    await recordRelease(version);
    return 0;
});
