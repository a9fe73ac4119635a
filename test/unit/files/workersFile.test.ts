import { strict as assert } from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import { readStack } from "../../../config/stackConfig";
import { smallCluster } from "../../support/configs/examples";
import { savedAs, userFiles } from "../../support/userFiles";

describe("the workers file", () => {
    const write = userFiles();
    before(() =>
        pulumi.runtime.setMocks({ call: () => ({}), newResource: () => ({ id: "", state: {} }) }, "kubeadm-ha"),
    );
    afterEach(() => pulumi.runtime.setAllConfig({}));

    /** Returns the file's workers. The stack has one more. */
    function read(content: string | Buffer, changes: object = {}) {
        pulumi.runtime.setAllConfig({
            "kubeadm-ha:cluster": JSON.stringify({ ...smallCluster(), ...changes }),
            "kubeadm-ha:workersFile": write(content, "workers.yaml"),
        });
        return readStack(new pulumi.Config("kubeadm-ha")).workers?.slice(1) ?? [];
    }

    const w2 = { name: "w2", host: "192.0.2.22" };
    const text = "- name: w2\n  host: 192.0.2.22\n";

    it("is the same in each encoding, and with CRLF", () => {
        for (const save of Object.values(savedAs)) {
            assert.deepEqual(read(save(text.replaceAll("\n", "\r\n"))), [w2]);
        }
        assert.deepEqual(read(`---\n# Zoë\n${text}---\n`), [w2]);
    });

    it("has merge keys and text as the stack file does", () => {
        const workers = read(
            "- &w {name: w2, host: 192.0.2.22, labels: {gpu: yes, since: 2026-01-02}}\n- {name: w3, <<: *w, host: 192.0.2.23}",
        );
        assert.deepEqual(workers[1], { name: "w3", host: "192.0.2.23", labels: { gpu: "yes", since: "2026-01-02" } });
    });

    it("lets hundreds of workers share an anchor", () => {
        const others = Array.from(
            { length: 200 },
            (_, at) => `- {name: x${at}, host: 198.51.100.${at + 1}, labels: *l}`,
        );
        const workers = read(`${text}  labels: &l {a: b}\n${others.join("\n")}`);
        assert.deepEqual(workers[200].labels, { a: "b" });
    });

    it("is named with the entry and the line of a mistake", () => {
        assert.throws(
            () => read("# a\n- name: w2\n  host: a b\n"),
            /workersFile\[0\]\.host \(".*workers\.yaml", line 3\): /,
        );
        assert.throws(() => read(`${text}  labels:\n    a: b\n    a.b/c: "!"\n`), /\["a\.b\/c"\] \(".*", line 5\): /);
        assert.throws(() => read(`${text}${text}`), /workersFile\[1\]\.name \(".*", line 3\): .*workersFile\[0\]/);
        assert.throws(() => read(text, { workers: [{ name: "w1", host: "a b" }] }), /- cluster\.workers\[0\]\.host: /);
    });

    it("leaves workers of a wrong type in the stack to the usual message", () => {
        assert.throws(() => read(text, { workers: { w1: {} } }), {
            name: "ConfigError",
            message: /cluster\.workers: .*list/,
        });
    });

    it("is refused with the cause if workers would be lost or misread", () => {
        assert.throws(() => read("# none\n"), /workersFile: ".*" is empty; for no workers, write \[\]/);
        assert.throws(() => read(`${text}---\n${text}`), /workersFile: ".*", line 4: begins a second document/);
        assert.throws(() => read(`${text}  name: w3\n`), /workersFile: ".*", line 3: repeats the key "name"/);
        assert.throws(() => read(Buffer.from("- name: Zoë", "latin1")), /workersFile: ".*", line 1: is not UTF-8/);
    });
});
