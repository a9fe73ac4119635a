import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../toolchain/cache";
import { isPastDeadline } from "./deadline";
import type { Stage } from "./stages";
import { digestOf } from "./support/git";

/** A stage that CI skips if it has passed on this machine with the same files. */
export function optionalInCi({ title, run }: Stage, files: string[]): Stage {
    return {
        title,
        run: async () => {
            const record = join(cacheRoot(), `passed-${title}`);
            const digest = digestOf(files);
            const hasPassed = existsSync(record) && readFileSync(record, "utf8") === digest;
            if (process.env.TESTS_DEADLINE && hasPassed) {
                const reason = `it has passed with the same ${files.join(", ")}`;
                console.log(`Skipped, because ${reason}. Run: npm run test:integration -- ${title}`);
                return { passed: 0, failed: 0, skipped: 1 };
            }
            const count = await run();
            mkdirSync(cacheRoot(), { recursive: true });
            writeFileSync(record, count.failed === 0 && !isPastDeadline() ? digest : "");
            return count;
        },
    };
}
