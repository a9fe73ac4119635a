import { Command } from "commander";
import { staleTests } from "./longTests";

new Command("npm run test:stale --")
    .description(
        "Lists the cluster tests that have no result, have failed, or have run with other product code. Only a release needs them.",
    )
    .parse();
for (const [name, changed] of staleTests()) {
    const more = changed.length > 3 ? `, and ${changed.length - 3} more` : "";
    console.log(`${name}: ${changed.slice(0, 3).join(", ")}${more}`);
}
