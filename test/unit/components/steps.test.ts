import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { resolved } from "../../../components/pulumi/resolved";
import { scriptsOn, steps, storedArguments } from "../../../components/pulumi/steps";
import { Host } from "../../../components/ssh/host";
import { allScripts } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";

const roles = ["master", "worker", "etcd", "load-balancer"] as const;
const lib = join(projectFolder, "hosts", "lib");

describe("the table of steps", () => {
    const undoneOn = (role) => Object.values(steps).flatMap(({ on, undo }) => (on.includes(role) && undo) || []);
    const undoing = ["leave", "leave-etcd", "reset", "remove-load-balancer", ...roles.flatMap(undoneOn)];
    const scripts = [...new Set([...roles.flatMap(scriptsOn), ...undoing])];
    /** Returns the scripts for which this condition of hosts/lib/core/cluster-id.sh holds. */
    const scriptsWhere = (condition: string) => {
        const program = `. "$STEP_LIB/core/cluster-id.sh"
            is_meant_for_load_balancer() { true; }
            carries_other_cluster_id() { true; }
            for STEP_NAME; do if ${condition}; then echo "$STEP_NAME"; fi; done`;
        const options = { env: { ...process.env, STEP_LIB: lib }, encoding: "utf8" as const };
        return new Set(execFileSync("bash", ["-c", program, "-", ...scripts], options).match(/\S+/g));
    };

    it("names only scripts that exist", () => {
        assert.deepEqual(
            scripts.filter((name) => !allScripts().includes(`steps/${name}.sh`)),
            [],
        );
    });

    it("has the same scripts for load balancers as role_of_step", () => {
        const own = [...scriptsOn("load-balancer"), ...undoneOn("load-balancer"), "remove-load-balancer"];
        assert.deepEqual(scriptsWhere('[ "$(cluster_id_role)" = load-balancer ]'), new Set(own));
    });

    it("has the same undoing scripts as undoes_something and leaves_other_cluster_alone", () => {
        assert.deepEqual(scriptsWhere("undoes_something"), new Set(undoing));
        assert.deepEqual(scriptsWhere("leaves_other_cluster_alone"), new Set(undoing));
    });
});

describe("a host", () => {
    const calls = async (register, existing = undefined) => {
        await pulumi.runtime.setMocks({ call: () => ({}), newResource: () => ({ id: "", state: {} }) });
        const found = [];
        const access = { connection: () => ({ host: "192.0.2.1" }), elevation: () => ({ how: "passwordless" }) };
        const runner = (name, args) => void found.push({ name, ...args });
        register(new Host("m1", { cluster: "c", access, runner, existing } as never));
        return JSON.parse(JSON.stringify(await resolved(found)));
    };

    it("writes commands from which the arguments can be read back", async () => {
        const [{ update }] = await calls((host) => host.register("encryption", { args: ["2-decrypt", "secrets"] }, {}));
        assert.deepEqual(storedArguments("encryption", update), ["2-decrypt", "secrets"]);
        assert.deepEqual(storedArguments("encryption", undefined), []);
    });

    it("runs the update of a replaced step that has no create, unless the host or the cluster is new", async () => {
        const updatesOnCreate = async (name, isInitialized, ...joined) => {
            const existing = { isInitialized, joined: new Set(joined) };
            const [{ create, update }] = await calls((host) => host.register(name, {}, {}), existing);
            return create === update;
        };
        for (const name of ["stage", "node"]) {
            assert.deepEqual(
                [await updatesOnCreate(name, true, "m1"), await updatesOnCreate(name, true, "m2")],
                [true, false],
            );
        }
        assert.equal(await updatesOnCreate("kubeadm-addons", true, "m2"), true);
        assert.equal(await updatesOnCreate("kubeadm-addons", false), false);
    });
});
