import type { Mistake } from "../../config/validation/configError";

/** Logins that a `remote.Command` cannot make as `ssh` would. Each kind is reported once, for the first host. */
export class CommandLimits {
    private readonly certain = new Map<string, Mistake>();
    private readonly possible = new Map<string, Mistake>();

    /** The login cannot work. @param what completes the sentence "PATH …" */
    prevents(kind: string, path: string, what: string): void {
        const words = `${what}. That needs 'runner: plugin' (docs/ssh.md#runners)`;
        this.certain.set(kind, this.certain.get(kind) ?? { path, words });
    }

    /** The login works only if the host also accepts what a Command offers. */
    endangers(kind: string, path: string, what: string): void {
        const words = `${what}. If the login is refused, set 'runner: plugin' (docs/ssh.md#runners)`;
        this.possible.set(kind, this.possible.get(kind) ?? { path, words });
    }

    mistakes(): Mistake[] {
        return [...this.certain.values()];
    }

    warnings(): Mistake[] {
        return [...this.possible.values()];
    }
}
