// require("kubeadm-ha/signCertificate"): has a certificate signed by the user's CA.
require("./requireCompiled.js");
require("../dist/npm/components/signCertificate.js");
