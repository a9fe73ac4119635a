import { clusterType } from "../../../components/pulumi/clusterTypes";
import { parseUrn } from "../../../components/pulumi/urn";

/** Fields of a step that check-plan reads. All other fields change from run to run. */
interface Step {
    op: string;
    urn: string;
    oldState?: State;
    newState?: State;
    diffReasons?: string[];
}

interface State {
    parent?: string;
    retainOnDelete?: boolean;
    inputs?: { update?: unknown; files?: Record<string, string>; input?: { lost?: boolean } };
}

/**
 * Removes from a plan of `pulumi preview --json` what changes from run to run. The result is text for a golden file,
 * with one line for each step, sorted. check-plan still accepts it as a plan.
 */
export function reducedPlan(planFile: string): string {
    const {
        steps,
        changeSummary,
        diagnostics = [],
    } = JSON.parse(planFile) as {
        steps: Step[];
        changeSummary: Record<string, number>;
        diagnostics?: { urn?: string; severity: string }[];
    };
    // Warnings can have dates and temporary paths.
    const notes = diagnostics.filter(
        ({ urn = "", severity }) => severity === "info" && parseUrn(urn).type === clusterType,
    );
    const lines = steps.map(({ op, urn, oldState, newState, diffReasons }) => {
        const [before, after] = [oldState, newState].map((state) => state?.inputs?.files);
        // Unknown files are a text.
        const areKnown = typeof before === "object" && typeof after === "object";
        const changed = areKnown ? Object.keys(after).filter((path) => before[path] !== after[path]) : [];
        return JSON.stringify({
            op,
            urn,
            oldState: reduced(oldState, changed, "old"),
            newState: reduced(newState, changed, "new"),
            // The engine returns them in random order.
            diffReasons: diffReasons?.sort(),
        });
    });
    return `{"changeSummary":${JSON.stringify(changeSummary)},"diagnostics":${JSON.stringify(notes)},"steps":[\n${lines.sort().join(",\n")}\n]}\n`;
}

/** @param changed paths of files whose text changes; it is replaced by `text` */
function reduced(state: State | undefined, changed: string[], text: string): State | undefined {
    const update = state?.inputs?.update;
    const maintains = typeof update === "string" && update.includes(" maintain ");
    return (
        state && {
            parent: state.parent,
            retainOnDelete: state.retainOnDelete,
            inputs: {
                ...(maintains && { update }),
                ...(state.inputs?.input?.lost && text === "old" && { input: { lost: true } }),
                ...(changed.length > 0 && { files: Object.fromEntries(changed.sort().map((path) => [path, text])) }),
            },
        }
    );
}
