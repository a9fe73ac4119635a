import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("the pods of an add-on that changes", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder();
    });
    after(() => host.remove());

    /** A comma separates the lines of an argument. */
    function call(name: string, ...args: string[]): string {
        const quoted = args.map((one) => `'${one.replaceAll(", ", "\n")}'`).join(" ");
        const { stdout, stderr } = host.run(["control-plane/addon-pods"], `${name} ${quoted}`);
        assert.equal(stderr, "");
        return stdout.trim().replaceAll("\n", ", ");
    }

    const verdicts: [title: string, pods: string, nodes: string, verdict: RegExp, lacking?: string][] = [
        ["a ready pod on each node", "new a ready 0 - -, next b ready 1 - -", "a, b", /^runs new:0 next:1$/],
        ["the former pod", "old a ready 0 - -", "a", /^waits$/],
        ["a pod that ends", "new a ending 0 - -", "a", /^waits$/],
        ["a pod that starts", "new a unready 0 it ContainerCreating", "a", /^waits new a/],
        ["one crash", "new a unready 1 it Error", "a", /^waits new a/],
        ["repeated crashes", "new a unready 2 it Error", "a", /^crashes new a/],
        [
            "a crash on an earlier node",
            "new a unready 1 it CrashLoopBackOff, next b ready 0 - -",
            "a, b",
            /^crashes new/,
        ],
        ["a crash on a node that does not count", "new a ready 0 - -, next b unready 5 it Error", "a", /^runs/],
        ["a missing image", "new a unready 0 it ImagePullBackOff", "a", /^stuck new a/],
        ["a pod that is refused", "", "a", /^waits$/, "yes"],
        ["a node that the DaemonSet has left", "", "a", /^runs$/],
        ["a node that has gone off", "old a ending 0 - -", "", /^runs$/],
        ["one new replica", "new a ready 0 - -, next - unready 0 - -", "any", /^runs new:0$/],
        ["only former replicas", "old a ready 0 - -", "any", /^waits$/],
    ];
    for (const [title, pods, nodes, verdict, lacking = "no"] of verdicts) {
        it(`are judged with ${title}`, () =>
            assert.match(call("verdict_on", pods, "old a ready 0 - -", nodes, lacking), verdict));
    }

    it("may lack a bundle's image on a node that leaves", () => {
        const pods = "new a unready 0 it ImagePullBackOff, next b unready 2 it Error";
        assert.equal(call("excuse_missing_image <<<", pods), pods.replace("unready", "ready"));
    });

    const former = "a1 a ready, b1 b ready, c1 c ready, d1 d unready";
    const pods = "a1 a ready, b2 b ready, c2 c unready, d1 d unready, e1 e ready";

    it("restart first where the change has arrived, and count only where they have worked", () => {
        assert.equal(call("nodes_to_restart", pods, former, "all"), "judged c, judged b, judged a, other d, other e");
    });

    it("restart after a change of mind only if they have started since", () => {
        assert.equal(call("nodes_to_restart", pods, former, "new"), "judged c, judged b, other e");
    });

    it("are quoted with their errors, and not with the stack that follows", () => {
        const input = "I0101 starts\npanic: no such mode\n\ngoroutine 1 [running]:\nmain.main()\n";
        assert.equal(host.run(["control-plane/addon-pods"], "last_errors", { input }).stdout, "panic: no such mode\n");
    });
});
