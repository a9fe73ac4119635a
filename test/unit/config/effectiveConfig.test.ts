import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import { effectiveConfig } from "../../../config/effectiveConfig";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { smallCluster } from "../../support/configs/examples";

describe("effective configuration", () => {
    const shown = (changes: Partial<ClusterConfig>, path: string, outputs = {}) => {
        const found = effectiveConfig(smallCluster(changes), outputs).find((one) => one.path === path);
        return found && [found.value, found.source];
    };
    const profiling = "kubeadm.clusterConfiguration.apiServer.extraArgs.profiling";

    it("names the source of each value", () => {
        assert.deepEqual(shown({}, "masters.m1.host"), ["192.0.2.11", "stack file"]);
        assert.deepEqual(shown({}, "drain.timeoutSeconds")?.[1], "default");
        assert.deepEqual(shown({}, "audit"), ["metadata", "on unless it is switched off"]);
        assert.deepEqual(shown({}, "encryption.rotate", { endpoint: "192.0.2.10:6443" })?.[0], "read");
        assert.deepEqual(shown({}, "encryption.generation"), [1, "on unless it is switched off"]);
        assert.deepEqual(shown({ encryption: {} }, "encryption.generation"), [1, "stack file"]);
        assert.deepEqual(shown({ profile: "cis" }, profiling), [
            "false",
            "profile cis: profiles show details of the program, and need computing time (1.2.15)",
        ]);
    });

    it("quotes keys that have dots", () => {
        const workers = smallCluster().workers?.map((one) => ({ ...one, labels: { "example.com/disk": "ssd" } }));
        assert.deepEqual(shown({ workers }, 'workers.w1.labels["example.com/disk"]'), ["ssd", "stack file"]);
        const files = effectiveConfig(smallCluster({ profile: "cis" }), {}).filter(({ path }) =>
            path.startsWith("kubeadm.files["),
        );
        assert.match(files[0].source, /^profile cis/);
    });

    it("prefers the user's settings to those of the profile", () => {
        const extraArgs = [
            { name: "profiling", value: "true" },
            { name: "oidc-issuer-url", value: "https://login.example.com" },
        ];
        const kubeadm = { clusterConfiguration: { apiServer: { extraArgs } } };
        assert.deepEqual(planCluster(smallCluster({ profile: "cis" })).warnings, []);
        assert.deepEqual(shown({ profile: "cis", kubeadm }, profiling), ["true", "stack file"]);
        assert.deepEqual(shown({ profile: "cis", kubeadm }, "anonymousRequests"), undefined);
        const { warnings } = planCluster(smallCluster({ profile: "cis", kubeadm }));
        assert.match(String(warnings), /profile cis: other settings exclude its defaults for 1\.2\.1;/);
    });
});
