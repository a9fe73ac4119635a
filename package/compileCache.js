// node --require kubeadm-ha/compileCache: keeps compiled JavaScript for later runs. Pulumi's SDK loads before the program does.
const { enableCompileCache } = require("node:module");
const { join } = require("node:path");

// Node's default is in the temporary folder, which other users can write to. It does nothing if this folder is read-only.
enableCompileCache?.(process.env.NODE_COMPILE_CACHE ?? join(__dirname, "..", "node_modules", ".cache", "compiled"));
