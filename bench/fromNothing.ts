import { inWords } from "../toolchain/duration";
import { ensure, pulumiPieces } from "../toolchain/ensure";
import type { Section } from "./section";

/** Shows how long `npm start` takes on an empty cache, from the time that the cache has recorded for each piece. */
export async function fromNothing(): Promise<Section> {
    const made = await ensure(...pulumiPieces, "lab-rootfs", "bundle");
    const inTurn = made.filter(({ piece }) => piece.name !== "lab-rootfs");
    const total = inTurn.reduce((sum, { seconds }) => sum + seconds, 0);
    return {
        title: "First start",
        date: new Date().toISOString(),
        words: [
            "Time that `npm start` needs with an empty cache for each of its tools, on a machine that " +
                "reaches only package registries. The cache recorded these times when it was filled. With a full " +
                "cache, this step takes almost no time.",
        ],
        tables: [
            {
                titles: ["stage", "from", "time"],
                rows: [
                    ...made.map(({ piece, source, seconds }) => [piece.name, source, inWords(seconds)]),
                    ["total", "without lab-rootfs, which is made meanwhile", inWords(total)],
                ],
            },
        ],
        pictures: [],
        limits: [
            "The Go compiler takes most of this time, on both cores: it builds the engine, the plugins and " +
                "Kubernetes. If their official downloads can be reached, `npm start` downloads them instead. Then it " +
                "needs some seconds to boot the lab's hosts, and the time of `create` above.",
        ],
    };
}
