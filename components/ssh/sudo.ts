import * as pulumi from "@pulumi/pulumi";

/** How a step becomes root: it logs in as root, or uses sudo without or with a password. */
export type Elevation = { how: "root" | "passwordless" } | { how: "password"; password: pulumi.Input<string> };

/** How the commands begin that need a password. */
const readsPassword = "IFS= read -r p; ";

/** How the refusal of a host begins whose sudo would write keys to its log. */
export const logsInput = "sudo logs its input";

/**
 * Ends a pipeline, and fails if sudo logs input. Such a sudo reads its stdin at once, so a step's own check would come too late.
 * It also gives the command a new pipe, whichever line of sudoers or plugin asks for the log. Source: sudo, src/exec_nopty.c
 */
function refuseInputLog(sudo: string): string {
    const refusal = `${logsInput}, so this host gets no key: turn off log_input and log_stdin for $USER in sudoers`;
    // PAM may print before the number.
    const compare = `case $o in *$($s)) ;; *) echo "${refusal}" >&2; exit 1 ;; esac`;
    return `(s="stat -Lc %i /dev/stdin"; o=$(${sudo} sh -c "$s") || exit; ${compare})`;
}

const withoutPassword = `: | ${refuseInputLog("sudo -n")} && exec sudo -n "$0" "$@"`;

/**
 * Runs a command with sudo. Stdin begins with the password on two lines, then an empty line:
 * 1. The first line is for `sudo --validate` alone, so that a wrong password is one failed attempt and not three. Then it is for
 *    the check of the log.
 * 2. The second line is for the command's own sudo. If that does not ask (NOPASSWD), the line is still there. So
 *    everything up to the empty line is skipped. That includes a line of zeros: sudo-rs 0.2.5 reads 8 KiB ahead.
 * With -k, sudo ignores earlier logins and remembers none. No process shows the password: printf is a shell builtin.
 * Because of cat, the client must close stdin.
 */
const withPassword = [
    `${readsPassword}printf "%s\\n" "$p" | sudo -k -S -p "" -v`,
    `printf "%s\\n" "$p" | ${refuseInputLog('sudo -k -S -p ""')}`,
    "IFS= read -r p",
    '{ printf "%s\\n%09000d\\n" "$p" 0; cat; } | sudo -k -S -p "" sh -c "while read -r l && [ \\"\\$l\\" ]; do :; done; exec \\"\\$0\\" \\"\\$@\\"" "$0" "$@"',
].join(" && ");

/** Makes a command run as root. Every command does so through this, so no stdin reaches a sudo that logs it. */
export function asRoot(command: string, { how }: Elevation): string {
    switch (how) {
        case "root":
            return command;
        case "passwordless":
            return `sh -c '${withoutPassword}' ${command}`;
        case "password":
            return `sh -c '${withPassword}' ${command}`;
    }
}

/** The command's stdin, after the lines that sudo reads. */
export function stdinFor(stdin: pulumi.Input<string>, elevation: Elevation): pulumi.Input<string> {
    if (elevation.how !== "password") {
        return stdin;
    }
    const both = pulumi.all([elevation.password, stdin]);
    return pulumi.secret(both.apply(([password, rest]) => `${lineOf(password)}${lineOf(password)}\n${rest}`));
}

/** Removes a line end after the password: editors and `echo` add one. */
function lineOf(password: string): string {
    const line = password.replace(/\r?\n$/, "");
    if (line === "" || /[\r\n\0]/.test(line)) {
        throw new pulumi.RunError(
            "The password for sudo (sudoPassword, sudoPasswords) must be one line, and not empty",
        );
    }
    return `${line}\n`;
}
