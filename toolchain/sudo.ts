/** A command as a user runs it with sudo. sudo has its own PATH, which lacks a Node.js from nvm. */
export function withSudo(command: string): string {
    return `sudo env "PATH=$PATH" ${command}`;
}

/** A command in the form in which the user has started this one. */
export function asStarted(command: string): string {
    return process.env.SUDO_USER ? withSudo(command) : command;
}
