// Starts the plugin. A clone runs its source, even if dist has an earlier build.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

const source = join(__dirname, "plugin.ts");
if (existsSync(source)) {
    // For ps and pgrep.
    process.title = `node ${source}`;
    require("./loadTypeScript.js");
    require(source);
} else {
    require("./requireCompiled.js");
    require("../dist/npm/package/plugin.js");
}
