/** Result of one benchmark: a section of docs/performance.md. */
export interface Section {
    title: string;
    /** Time of the measurement, in ISO format. The page does not show it. */
    date: string;
    /** Of the code that was measured. bench/main.ts sets it. */
    version?: string;
    /** Why the figures no longer describe the code. Set by hand in docs/performance.json; a new measurement removes it. */
    outdated?: string;
    /** Paragraphs before the tables. */
    words: string[];
    tables: Table[];
    pictures: Picture[];
    /** Paragraphs after the tables and pictures: limits and reasons. */
    limits: string[];
}

export interface Table {
    titles: string[];
    rows: string[][];
}

export interface Picture {
    /** Name of the file, which is in the folder of the page. */
    file: string;
    /** Alternative text of the picture. */
    words: string;
    /** Content of the file. The page contains only its name. */
    svg?: string;
}

/** Prints a progress line. */
export type Say = (words: string) => void;

export interface BenchOptions {
    /** How often each side is measured. Default: depends on the benchmark. */
    rounds?: number;
    /** Numbers of workers. Default: depends on the benchmark. */
    sizes?: number[];
    /** A commit whose package is measured in the same rounds. Default: none. */
    against?: string;
    /** Whether `create` also measures the handwritten script. Default: yes. */
    script?: boolean;
}

/** A benchmark, by the name that `npm run bench -- NAME` takes. */
export interface Bench {
    name: string;
    /** One line for the help. */
    words: string;
    run(say: Say, options: BenchOptions): Promise<Section>;
}
