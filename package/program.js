// require("kubeadm-ha/program"): the program that reads a stack file.
require("./requireCompiled.js");
require("./compileCache.js");
module.exports = require("../dist/npm/program/index.js");
