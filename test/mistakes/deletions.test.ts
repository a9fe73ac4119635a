import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
    assertAllInState,
    assertNothingUndone,
    cluster,
    configure,
    describeMistakes,
    fails,
    forGroups,
    hosts,
    succeeds,
    twice,
    undone,
    withOption,
} from "./slip";

describeMistakes("mistakes and failures in removals and destroys", () => {
    it("stores no command for a deletion, except the guard's", () => {
        const { resources } = JSON.parse(cluster.stack.export("--show-secrets")).deployment;
        const commands = resources.flatMap(({ inputs, outputs }) =>
            [inputs?.delete ?? [], outputs?.delete ?? []].flat(),
        );
        assert.deepEqual([...new Set(commands.map((command) => /\/step (.*)/.exec(command)[1]))], ["refuse-deletion"]);
    });

    it("deletes nothing in a destroy without --run-program, and names that option", () => {
        twice(() => assert.match(cluster.stack.pulumi(["destroy", "--yes", "--skip-preview"]).output, /--run-program/));
        assertAllInState();
        assertNothingUndone();
    });

    it("deletes nothing of a cluster that the program no longer has", () => {
        const program = join(cluster.stack.folder, "index.js");
        const before = readFileSync(program);
        writeFileSync(program, "");
        try {
            fails(/slip-remove-host/, "up");
            assertAllInState();
            fails(/slip-remove-host/, "up", "--continue-on-error");
            fails(/slip-remove-host/, "destroy");
        } finally {
            writeFileSync(program, before);
        }
        succeeds("up");
        assertNothingUndone();
    });

    it("keeps a host whose successor fails, also with --continue-on-error", () => {
        configure({ workers: [{ name: "w2", host: "127.0.0.22", hostKey: cluster.hosts.hostKey }] });
        fails(/slip-w2-host/, "up", "--continue-on-error"); // that host has no scripts
        assertAllInState();
        assertNothingUndone();
    });

    it("tells a removal to run 'pulumi up' with a changed key first, and not that the host is lost", () => {
        const state = JSON.parse(cluster.stack.export("--show-secrets"));
        const { inputs } = state.deployment.resources.find(({ urn }) => urn.endsWith("-w1-record"));
        const login = JSON.parse(inputs.input.login.plaintext);
        login.connection.user = "former";
        inputs.input.login.plaintext = JSON.stringify(login);
        cluster.stack.import(JSON.stringify(state));
        assert.doesNotMatch(fails(/run 'pulumi up' with the new one/, "destroy"), /lost/);
    });

    it("refuses destroy --target", () =>
        forGroups(
            (urn) => !urn.endsWith("::slip-id"),
            (chosen) => {
                const options = [...withOption("--target", chosen), "--target-dependents"];
                twice(() => fails(/what to do: to remove a host, delete its entry/, "destroy", ...options));
                assertAllInState();
            },
        ));

    it("completes a removal that has failed in the run that renamed the cluster", () => {
        const program = join(cluster.stack.folder, "index.js");
        const before = readFileSync(program);
        const script = hosts[3].read("scripts/step");
        const settings = { ...configure({ workers: [] }), s3SecretAccessKey: "not-a-real-key" };
        const args = `"renamed", ${JSON.stringify(settings)}, { aliases: [{ name: "slip" }] }`;
        writeFileSync(
            program,
            `module.exports = async () => void (await require("kubeadm-ha").KubeadmCluster.create(${args}));`,
        );
        try {
            hosts[3].write("scripts/step", "exit 1");
            fails(/error: .*w1: /, "up");
            hosts[3].write("scripts/step", script);
            succeeds("up");
        } finally {
            writeFileSync(program, before);
        }
        assert.equal(undone()[3], "leave reset");
    });

    it("refuses to destroy without 'protect: false', but removes a host", () => {
        configure({ protect: undefined, workers: [] });
        succeeds("up");
        fails(/protect: false/, "destroy");
        fails(/protect: false/, "destroy", "--continue-on-error");
        fails(/protect: false/, "destroy", "--exclude-protected");
        // The engine prints the errors of different resources in random order.
        const { output } = cluster.stack.pulumi(["destroy", "--run-program", "--yes", "--non-interactive"]);
        assert.match(output, /because it is protected/);
        assert.match(output, /preview failed/);
        assert.deepEqual(undone(), ["", "", "", "leave reset", ""]);
        configure({ workers: [] });
        succeeds("up");
        succeeds("destroy");
    });

    it("warns in the preview of a destroy, and in no other, and changes no host in either", () => {
        const options = ["--run-program", "--preview-only", "--non-interactive", "--color", "never"];
        const { output } = cluster.stack.pulumi(["destroy", ...options]);
        assert.equal(output.match(/^ +warning: This is a destroy, which wipes the hosts/gm)?.length, 1, output);
        assert.doesNotMatch(succeeds("preview", "--replace", "**-record"), /This is a destroy/);
        configure({ workers: [] });
        assert.doesNotMatch(succeeds("preview"), /This is a destroy/);
        assertNothingUndone();
    });

    it("destroys the cluster after replacements", () => {
        succeeds("up", "--replace", "**-host", "--replace", "**-record");
        succeeds("destroy");
        const balancer = "remove-load-balancer";
        assert.deepEqual(undone(), [balancer, balancer, "reset", "reset", "reset"]);
    });

    it("resets the other hosts with 'destroy --continue-on-error' if one fails", () => {
        hosts[3].write("scripts/step", "exit 1");
        fails(/error: .*w1: /, "destroy", "--continue-on-error");
        assert.deepEqual(undone().slice(2, 4), ["reset", ""]);
    });

    it("completes a destroy that has failed, and resets no host twice", () => {
        const script = hosts[3].read("scripts/step");
        hosts[3].write("scripts/step", "exit 1");
        fails(/error: .*w1: /, "destroy");
        hosts[3].write("scripts/step", script);
        succeeds("destroy");
        const balancer = "remove-load-balancer";
        assert.deepEqual(undone(), [balancer, balancer, "reset", "reset", "reset"]);
    });
});
