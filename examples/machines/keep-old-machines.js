// Usage: pulumi stack export | node keep-old-machines.js >state.json
// Takes back the replacements that a refused run has begun (docs/own-program.md#guard-the-disks). Pulumi has marked each old resource for deletion, and
// keeps it after its successors in the state. This makes the oldest one current again, and marks the newest one instead.
// Source: Pulumi 3.279, pkg/resource/deploy/snapshot.go, VerifyIntegrity
const { readFileSync } = require("node:fs");

const state = JSON.parse(readFileSync(0, "utf8"));
const { resources } = state.deployment;
const replaced = resources.filter((one) => one.delete && !one.urn.includes("kubeadm:index:KubeadmCluster$"));
for (const urn of new Set(replaced.map((one) => one.urn))) {
    const newest = resources.findIndex((one) => one.urn === urn && !one.delete);
    const oldest = resources.findLastIndex((one) => one.urn === urn && one.delete);
    if (newest >= 0) {
        const [kept, dropped] = [resources[oldest], resources[newest]];
        resources[newest] = { ...kept, delete: undefined };
        resources[oldest] = { ...dropped, delete: true };
        console.error(`Keeps ${kept.id} instead of ${dropped.id}: ${urn}`);
    }
}
console.log(JSON.stringify(state, null, 4));
