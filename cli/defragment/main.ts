import { runStep } from "../hostSteps";
import { onlyCluster, type Stack } from "../stack/stack";
import { defragment } from "./defragment";
import { inWords } from "./inWords";

export async function run(
    stack: Stack,
    { keepHistory, json }: { keepHistory: number; json?: boolean },
): Promise<number> {
    const cluster = onlyCluster(await stack.clusters(console.error));
    const result = await defragment(cluster, { keepHistory, runStep, say: console.error });
    console.log(json ? JSON.stringify(result, null, 2) : inWords(result));
    return result.skipped.length > 0 || result.uncleared ? 1 : 0;
}
