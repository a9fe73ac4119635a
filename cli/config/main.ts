import { effectiveConfig, settingInWords } from "../../config/effectiveConfig";
import { configOfStack } from "../stack/clusterHosts";
import type { Stack } from "../stack/stack";

export async function run(stack: Stack, { effective, json }: { effective?: boolean; json?: boolean }): Promise<number> {
    const { config, masterCount } = configOfStack(stack.settings());
    const all = effectiveConfig(config, stack.outputs(), masterCount);
    const shown = all.filter(({ source }) => effective || source !== "default");
    console.log(json ? JSON.stringify(shown, null, 2) : shown.map(settingInWords).join("\n"));
    return 0;
}
