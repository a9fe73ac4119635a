import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

// As crictl 1.37.0 answers on a lab host. Its JSON has one or two spaces after a colon, depending on the build.
const crictl = `crictl() {
  case $* in
    *'--output json'*) printf '      "metadata":  {\\n        "name":  "kube-apiserver",\\n' ;;
    ps*'--name ^kube-apiserver$'*) echo 1b8d2d3a180cf ;;
    'logs '*1b8d2d3a180cf) echo 'Error: invalid argument "many"' >&2 ;;
  esac
}`;

describe("a control plane that does not become healthy", () => {
    it("is reported with the component that has exited, and its last words", () => {
        const host = new HostFolder();
        try {
            const script = `${crictl}\nwords_of "$(ill_components)"`;
            const { stdout } = host.run(["control-plane/backup-manifests"], script, { env: { ROLE: "master" } });
            assert.equal(stdout, 'kube-apiserver: Error: invalid argument "many"\n');
        } finally {
            host.remove();
        }
    });
});
