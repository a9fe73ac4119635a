/** The states that each Node, etcd's list of members and the backends have had in a run, one after another. */
export class History {
    readonly states: Record<string, string[]> = {};

    note(subject: string, state: string) {
        this.states[subject] ??= [];
        if (this.states[subject].at(-1) !== state) {
            this.states[subject].push(state);
        }
    }

    noteNode({ metadata, spec, status }) {
        const taints = (spec.taints ?? []).filter(({ key }) => !key.startsWith("node.kubernetes.io/"));
        const facts = [spec.unschedulable ? "cordoned" : "schedulable", `maxPods ${status.allocatable.pods}`];
        this.note(metadata.name, [...facts, ...taints.map(({ key }) => key)].join(", "));
    }

    noteAllNodes(nodes) {
        const names = nodes.map(({ metadata }) => metadata.name);
        for (const gone of Object.keys(this.states).filter((name) => /^[mw]\d/.test(name) && !names.includes(name))) {
            this.note(gone, "deleted");
        }
        for (const node of nodes) {
            this.noteNode(node);
        }
    }
}
