import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../toolchain/cache";
import type { Stage } from "./stages";
import { digestOf } from "./support/git";

/**
 * A stage that CI skips if it has passed on this machine with the same files, or might not end in time.
 * @param deadline in seconds since 1970. Only .ci/run sets it
 */
export function optionalInCi(
    { title, run }: Stage,
    { minutes, files }: { minutes: number; files: string[] },
    deadline = Number(process.env.TESTS_DEADLINE),
): Stage {
    return {
        title,
        run: async () => {
            const record = join(cacheRoot(), `passed-${title}`);
            const digest = digestOf(files);
            const hasPassed = existsSync(record) && readFileSync(record, "utf8") === digest;
            if (deadline && (hasPassed || Date.now() / 1000 + minutes * 60 > deadline)) {
                const reason = hasPassed
                    ? `it has passed with the same ${files.join(", ")}`
                    : `less than ${minutes} minutes are left`;
                console.log(`Skipped, because ${reason}. Run: npm run test:integration -- ${title}`);
                return { passed: 0, failed: 0, skipped: 1 };
            }
            const count = await run();
            mkdirSync(cacheRoot(), { recursive: true });
            writeFileSync(record, count.failed === 0 ? digest : "");
            return count;
        },
    };
}
