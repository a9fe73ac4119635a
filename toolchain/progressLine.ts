/** The part of a stream that a progress line needs. */
export interface Screen {
    isTTY?: boolean;
    columns?: number;
    write(text: string): unknown;
}

export interface ProgressLine {
    /** Prints a message that stays, above the line. */
    say(words: string): void;
    close(): void;
}

const eraseLine = "\r\x1b[K";

/** Shows a line until it is closed. A terminal has it redrawn every second. A log gets a new one every minute. */
export function showProgress(
    line: () => string,
    say: (words: string) => void,
    screen: Screen = process.stderr,
): ProgressLine {
    if (!screen.isTTY || process.env.TERM === "dumb") {
        const timer = setInterval(() => say(line()), 60_000);
        return { say, close: () => clearInterval(timer) };
    }
    // A line that wraps could not be erased.
    const timer = setInterval(() => screen.write(eraseLine + line().slice(0, (screen.columns || 80) - 1)), 1000);
    return {
        say(words) {
            screen.write(eraseLine);
            say(words);
        },
        close() {
            clearInterval(timer);
            screen.write(eraseLine);
        },
    };
}
