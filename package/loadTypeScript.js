// Lets Node.js run the TypeScript of a clone. tsx compiles it much faster than ts-node, Pulumi's default, and checks no types.
const loadJavaScript = require.extensions[".js"];
require("tsx/cjs");
// tsx would also search each JavaScript file of the npm packages for imports, which doubles the time to start.
require.extensions[".js"] = loadJavaScript;
