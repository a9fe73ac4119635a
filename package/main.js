// require("kubeadm-ha"): the components. A linked clone (npm install FOLDER) gives its `main`, which is the program.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

if (existsSync(join(__dirname, "compile.ts"))) {
    module.exports = require("../index.ts");
} else {
    require("./requireCompiled.js");
    // Node.js takes the names for `import` from the last assignment.
    module.exports = require("../dist/npm/components/index.js");
}
