// require("kubeadm-ha"): the components. A linked clone (npm install FOLDER) gives its `main`, which is the program.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

if (existsSync(join(__dirname, "compile.ts"))) {
    module.exports = require("../index.ts");
} else if (existsSync(join(__dirname, "..", "dist"))) {
    // Node.js takes the names for `import` from the last assignment.
    module.exports = require("../dist/npm/components/index.js");
} else {
    throw new Error(
        "kubeadm-ha is not compiled, because npm did not run its scripts. " +
            "Install it again without --ignore-scripts, or install the archive that 'npm pack' makes in a clone.",
    );
}
