// Usage: node unpin-stdin.js PLAN
// Lets a saved plan accept any secret as the stdin of a cluster's commands (docs/team.md#previews-in-ci). The plugin command 1.2.1 plans an
// unknown secret as an empty one. Source: secretsWalker in infer/apply_secrets.go of pulumi-go-provider 1.3.0
const { readFileSync, writeFileSync } = require("node:fs");
const { specialSecretSig, specialSigKey, unknownValue } = require("@pulumi/pulumi/runtime/rpc");

const [file] = process.argv.slice(2);
if (!file) {
    console.error("Usage: node unpin-stdin.js PLAN, with the file that 'pulumi preview --save-plan' wrote");
    process.exit(2);
}
const plan = JSON.parse(readFileSync(file, "utf8"));
for (const [urn, { goal }] of Object.entries(plan.resourcePlans)) {
    if (/kubeadm:index:KubeadmCluster\$.*command:\w+:Command::/.test(urn)) {
        for (const inputs of [goal?.inputDiff?.adds, goal?.inputDiff?.updates]) {
            if (inputs?.stdin?.[specialSigKey]) {
                inputs.stdin = { [specialSigKey]: specialSecretSig, plaintext: JSON.stringify(unknownValue) };
            }
        }
    }
}
writeFileSync(file, JSON.stringify(plan, null, 4));
