import type { ClusterStatus } from "../../components/hostReport/clusterStatus";
import { problemsOf } from "../../components/hostReport/problems";
import { exitStatusOf, type Finding } from "../findings";
import { publicJson } from "../publicJson";
import type { Stack } from "../stack/stack";
import { statusWith } from "../stack/statusWith";
import { inWords } from "../statusInWords";
import { pageOf } from "./page";
import { drawTopology } from "./topology";

type Form = Partial<Record<"json" | "html" | "svg", boolean>>;

export async function run(stack: Stack, form: Form): Promise<number> {
    const status = await statusWith(stack, stack.hosts());
    const problems = problemsOf(status);
    console.log(render(status, problems, form));
    return exitStatusOf(problems);
}

function render(status: ClusterStatus, problems: Map<string, Finding[]>, { json, html, svg }: Form): string {
    if (json) {
        return publicJson({ ...status, problems: Object.fromEntries(problems) });
    }
    if (html) {
        return pageOf(status, problems, new Date());
    }
    return svg ? drawTopology(status, problems) : inWords(status, problems);
}
