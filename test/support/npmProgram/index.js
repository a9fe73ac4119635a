module.exports = require("kubeadm-ha/program");
