// Every entry point of the npm package loads this first. Otherwise Node.js would only say that it misses a module.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

if (!existsSync(join(__dirname, "..", "dist", "npm"))) {
    const message =
        `kubeadm-ha is not compiled, because npm did not run its scripts (${join(__dirname, "..")}).\n` +
        "Install an archive, which needs no scripts: 'npm pack --ignore-scripts=false CLONE', then 'npm install ./kubeadm-ha-*.tgz'.\n" +
        "Or install it from Git again without --ignore-scripts (docs/start.md#from-git).";
    throw Object.assign(new Error(message), { stack: message });
}
