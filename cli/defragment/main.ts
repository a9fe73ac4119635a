import { runStep } from "../hostSteps";
import { onlyCluster, type Stack } from "../stack/stack";
import { defragment } from "./defragment";
import { inWords } from "./inWords";

export async function run(stack: Stack, { keepHistory }: { keepHistory: number }): Promise<number> {
    const cluster = onlyCluster(await stack.clusters(console.error));
    const result = await defragment(cluster, { keepHistory, runStep, say: console.error });
    console.log(inWords(result));
    return result.skipped.length > 0 ? 1 : 0;
}
