// Lets Node.js run the TypeScript of a clone. tsx compiles it much faster than ts-node, Pulumi's default, and checks no types.
const loadJavaScript = require.extensions[".js"];
// While it loads, tsx chooses a folder in TMPDIR for its cache. That of `npm run pulumi` is removed after each run.
const { TMPDIR, KUBEADM_HA_LASTING_TMPDIR: lasting } = process.env;
Object.assign(process.env, lasting && { TMPDIR: lasting });
require("tsx/cjs");
Object.assign(process.env, lasting && { TMPDIR });
// tsx would also search each JavaScript file of the npm packages for imports, which doubles the time to start.
require.extensions[".js"] = loadJavaScript;
