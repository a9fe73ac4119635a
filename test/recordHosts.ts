import { Command } from "commander";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import { runMain } from "../toolchain/runMain";
import { recordCluster } from "./support/formats/recordCluster";

runMain(async () => {
    const [format, commit] = new Command("npm run test:record-hosts --")
        .description("Lets a commit create a cluster on the lab, and adds its hosts and a snapshot to test/fixtures.")
        .argument("<format>", "name of the fixtures, for example 0.2.0")
        .argument("<commit>", "for example b669bc3")
        .parse().args;
    await ensure(...pulumiPieces, "bundle", "lab-rootfs");
    await recordCluster(format, commit);
    return 0;
});
