import { spawn } from "node:child_process";
import { once } from "node:events";
import { Terminal } from "@xterm/headless";
import type { TestStack } from "./stack";

const [cols, rows] = [120, 40];

/** The engine begins each frame by moving the cursor up. Source: frame in pkg/backend/display/tree.go */
const frameStart = new RegExp(`(?=\\r${String.fromCharCode(27)}\\[\\d*A)`);

/**
 * Runs `pulumi up` in a pseudo-terminal of 120 x 40.
 * @param watch gets the screen's lines whenever the engine has drawn a frame, except for the last one, which is the whole table
 * @returns the exit status, and the last screen
 */
export async function upInTerminal(
    stack: TestStack,
    watch: (screen: string[]) => void,
): Promise<{ status: number; output: string }> {
    const command = `stty cols ${cols} rows ${rows} && exec pulumi up --yes --skip-preview --stack ${stack.name}`;
    // The engine draws no table if it finds the variables of a CI system.
    const env = { ...stack.environment(), TERM: "xterm-256color", CI: "", PULUMI_DISABLE_CI_DETECTION: "1" };
    const engine = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"], {
        cwd: stack.programFolder,
        env,
        stdio: ["pipe", "pipe", "inherit"],
    });
    const closed = once(engine, "close");
    const terminal = new Terminal({ cols, rows, allowProposedApi: true });
    const draw = async (data: string): Promise<string[]> => {
        await new Promise<void>((resolve) => terminal.write(data, resolve));
        const { active } = terminal.buffer;
        return Array.from(
            { length: rows },
            (_, row) => active.getLine(active.baseY + row)?.translateToString(true) ?? "",
        );
    };
    let rest = "";
    for await (const data of engine.stdout.setEncoding("utf8")) {
        const frames = (rest + data).split(frameStart);
        rest = frames.pop() ?? "";
        for (const frame of frames) {
            watch(await draw(frame));
        }
    }
    const [status] = await closed;
    return { status, output: (await draw(rest)).join("\n") };
}
