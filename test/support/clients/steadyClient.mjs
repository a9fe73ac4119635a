// FILE URL: opens 20 connections a second, without waiting for earlier answers, until stdin ends. Appends a line of JSON to FILE
// for each request. A pipe would fill, and stop this process, while the test waits for a command.
import { appendFileSync } from "node:fs";
import { get } from "node:http";
import { text } from "node:stream/consumers";

const [file, url] = process.argv.slice(2);

async function ask(number) {
    const request = { number, began: Date.now() };
    try {
        const response = await new Promise((resolve, reject) => {
            get(url, { agent: false, signal: AbortSignal.timeout(5000) }, resolve)
                .on("socket", (socket) => socket.on("connect", () => Object.assign(request, { connected: Date.now() })))
                .on("error", reject);
        });
        const body = (await text(response)).trim();
        Object.assign(request, response.statusCode === 200 ? { body } : { failure: `status ${response.statusCode}` });
    } catch ({ code, message }) {
        request.failure = code === "ABORT_ERR" ? "no answer in 5 s" : message;
    }
    appendFileSync(file, `${JSON.stringify(request)}\n`);
}

// Timers are late on a busy machine.
const start = performance.now();
let count = 0;
const timer = setInterval(() => {
    while (count < (performance.now() - start) / 50) {
        ask(count++);
    }
}, 50);
process.stdin.resume().on("end", () => clearInterval(timer));
