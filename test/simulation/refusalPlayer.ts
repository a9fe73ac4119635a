// The process that refusals.test.ts starts for a way in. It tries each case whose name it gets.
import { firstFile, refusals, tryRefusal } from "./refusals";
import { Simulation } from "./simulation";
import { waysIn } from "./waysIn";

const simulation = new Simulation(waysIn[process.argv[2]], firstFile);
const started = simulation.start();
process.on("disconnect", () => process.exit());
process.on("message", async (name: string) => {
    await started;
    process.send(await tryRefusal(refusals[name], simulation));
});
