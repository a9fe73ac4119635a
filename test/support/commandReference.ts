import { mock } from "node:test";
import { Command, Help, type Option } from "commander";
import { runCli } from "../../cli/program";

/** The help of all commands as Markdown, for docs/commands.md. */
export function commandReference(): string {
    const { commands } = program();
    const shared = sharedOptions(commands);
    const rows = [...shared].map(([row, names]) => `${row} ${names.map((name) => `\`${name}\``).join(", ")} |`);
    const table = ["| option | description | commands |", "|---|---|---|", ...rows].join("\n");
    return ["## Shared options", table, ...commands.map((command) => sectionOf(command, shared))].join("\n\n");
}

/** The rows of the options that most commands have, with the names of those commands. */
function sharedOptions(commands: readonly Command[]): Map<string, string[]> {
    const names = new Map<string, string[]>();
    for (const command of commands) {
        for (const row of command.options.map(rowOf)) {
            names.set(row, [...(names.get(row) ?? []), command.name()]);
        }
    }
    return new Map([...names].filter(([, having]) => having.length > commands.length / 2));
}

function rowOf(option: Option): string {
    return `| \`${option.flags}\` | ${new Help().optionDescription(option)} |`;
}

/** The program that `runCli` defines, without running a command. */
export function program(): Command {
    const parse = mock.method(Command.prototype, "parseAsync", async () => new Command());
    try {
        runCli({ folder: "." });
        return parse.mock.calls[0].this as Command;
    } finally {
        parse.mock.restore();
    }
}

function sectionOf(command: Command, shared: Map<string, string[]>): string {
    const rows = [
        ...command.registeredArguments.map((one) => `| \`${one.name()}\` | ${new Help().argumentDescription(one)} |`),
        ...command.options.map(rowOf).filter((row) => !shared.has(row)),
    ];
    const table = ["| argument | description |", "|---|---|", ...rows];
    return [
        `## ${command.name()}`,
        ...(command.registeredArguments.length > 0 ? [`\`npx kubeadm-ha ${command.name()} ${command.usage()}\``] : []),
        command.description().replaceAll(/docs\/([\w/-]+\.md)(#[\w-]+)?/g, "[$1]($1$2)"),
        ...(rows.length > 0 ? [table.join("\n")] : []),
    ].join("\n\n");
}
