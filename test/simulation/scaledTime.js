// Is loaded into the program and the component's plugin. The only time limits that are scaled: in a pause, the simulated kubelets
// work, and half a minute passes.
const timers = require("node:timers/promises");

const now = Date.now;
let skipped = 0;
Date.now = () => now() + skipped;
timers.setTimeout = async () => {
    await fetch(`${process.env.SIMULATION}/wait`);
    skipped += 30_000;
};
