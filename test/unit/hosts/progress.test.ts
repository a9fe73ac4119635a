import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a step that takes long", () => {
    it("says what it waits for, without the output of programs, and only while it runs", () => {
        const host = new HostFolder();
        try {
            const script = `
                wait_until 5 "kubelet is healthy" true
                echo "output of a program" >>"$STEP_LOG"
                within 30 test -s said | report_progress 1 2>said
                cat said`;
            const { status, stdout } = host.run(["core/wait"], script);
            assert.equal(status, 0);
            assert.match(stdout, /^\S+: step test is running \(1 s\): waits until kubelet is healthy\n/);
        } finally {
            host.remove();
        }
    });

    it("names a program that it runs by its path", () => {
        const host = new HostFolder();
        try {
            const script = `
                run /bin/true upgrade node --config file
                within 30 test -s said | report_progress 1 2>said
                cat said`;
            assert.match(host.run(["core/wait"], script).stdout, /\(1 s\): \$ true upgrade node\n/);
        } finally {
            host.remove();
        }
    });
});
