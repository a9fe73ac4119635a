#!/usr/bin/env node
// npx kubeadm-ha. npm links a command only if its file exists, so this is not in dist.
require("./requireCompiled.js");
require("./compileCache.js");
require("../dist/npm/cli/main.js");
