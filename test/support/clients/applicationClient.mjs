// URL: asks five times a second, each time over a new connection, until stdin ends. Then prints the counts.
import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const report = { answered: 0, failures: [] };
process.stdin.resume();
console.log("asking");
do {
    const outcome = await new Promise((resolve) => {
        const options = { agent: false, signal: AbortSignal.timeout(5000) };
        get(process.argv[2], options, (response) => resolve(response.resume().statusCode)).on("error", resolve);
    });
    if (outcome === 200) {
        report.answered++;
    } else {
        report.failures.push(`${new Date().toISOString()} ${outcome}`);
    }
    await sleep(200);
} while (!process.stdin.readableEnded);
console.log(JSON.stringify(report));
