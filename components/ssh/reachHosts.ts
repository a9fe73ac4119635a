import type { Connection } from "./connection";
import type { Failure } from "./failure";
import { HostRunner, NotReached } from "./hostRunner";
import { hostsAtOnce, Limiter } from "./loginLimits";

/** Seconds for all attempts on one host. A step's attempts would take 9 minutes if a host accepts connections, but stays silent. */
export const loginTimeout = 240;

/**
 * Logs in to these hosts at once, with as many attempts as a step. Returns those that cannot be reached, by name.
 * @param waitsFor gets the names of the hosts that have not answered yet
 */
export async function reachHosts(
    hosts: Map<string, Connection>,
    waitsFor: (names: string[]) => void,
    runner = new HostRunner(),
    timeout = loginTimeout,
): Promise<Map<string, Failure>> {
    const failures = new Map<string, Failure>();
    const late = new Set<string>();
    const reach = async (name: string, to: Connection): Promise<void> => {
        const retries = (): void => waitsFor([...late.add(name)]);
        const reached = (): void => void late.delete(name);
        await runner.run(to, "true", "", { retries, reached }, timeout).catch((error: Error) => {
            if (error instanceof NotReached) {
                failures.set(name, { failed: error.message, failedAt: error.failedAt });
            }
        });
    };
    const logins = new Limiter(hostsAtOnce);
    await Promise.all([...hosts].map(([name, to]) => logins.run(() => reach(name, to))));
    await runner.close();
    return failures;
}
