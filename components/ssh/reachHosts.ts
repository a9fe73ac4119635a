import type { Connection } from "./connection";
import type { Failure } from "./failure";
import { HostRunner, NotReached } from "./hostRunner";
import { UnusableKey } from "./loginKey";
import { hostsAtOnce, Limiter } from "./loginLimits";

/** Seconds for all attempts on one host. A step's attempts would take 9 minutes if a host accepts connections, but stays silent. */
export const loginTimeout = 240;

/**
 * Logs in to these hosts at once, with as many attempts as a step. Returns those that cannot be reached, by name.
 *
 * A `remote.Command` has another SSH client, which can use some keys that this one cannot. So it is no failure if all hosts refuse
 * the login. If they refuse that client too, no step can change anything. A silent host has not refused: a Command would wait for it forever.
 * @param waitsFor gets the names of the hosts that have not answered yet
 */
export async function reachHosts(
    hosts: Map<string, Connection>,
    waitsFor: (names: string[]) => void,
    runner = new HostRunner(),
    timeout = loginTimeout,
): Promise<Map<string, Failure>> {
    const failures = new Map<string, Failure>();
    // With whether the last login was refused.
    const late = new Map<string, boolean>();
    let hasLogin = false;
    const allRefuse = (): boolean =>
        !hasLogin && late.size >= Math.min(hosts.size, hostsAtOnce) && [...late.values()].every(Boolean);
    const reach = async (name: string, to: Connection): Promise<void> => {
        const retries = (_words: string, _failedAt: unknown, isRefused: boolean): void => {
            late.set(name, isRefused);
            if (allRefuse()) {
                runner.cancelWaiting();
            } else {
                waitsFor([...late.keys()]);
            }
        };
        const reached = (): void => {
            hasLogin = true;
            late.delete(name);
        };
        await runner.run(to, "true", "", { retries, reached }, timeout).catch((error: Error) => {
            if (error instanceof NotReached && !(error.cause instanceof UnusableKey)) {
                failures.set(name, { failed: error.message, failedAt: error.failedAt });
            }
        });
    };
    const logins = new Limiter(hostsAtOnce);
    await Promise.all([...hosts].map(([name, to]) => logins.run(() => reach(name, to))));
    await runner.close();
    return allRefuse() ? new Map() : failures;
}
