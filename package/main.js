// require("kubeadm-ha"): the components.
require("./requireCompiled.js");
module.exports = require("../dist/npm/components/index.js");
