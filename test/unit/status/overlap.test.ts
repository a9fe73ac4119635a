import { strict as assert } from "node:assert";
import { state } from "../../../components/hostReport/askHosts";
import { HostFolder } from "../../support/hostFolder";

describe("the report of a master", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder(undefined, state.scripts);
        host.write("var/lib/kubeadm-ha/joined", "yes\n");
    });
    after(() => host.remove());

    it("asks the API server during the other checks, but mixes neither their lines nor their errors", () => {
        const input = `ROLE=master ENDPOINT=lb:6443
            curl() { echo 200; }
            after() { for _ in {1..100}; do [ ! -e "$here/$1" ] || return 0; sleep 0.05; done; echo "never $1" >&2; }
            timeout() {
                case $2 in
                    kubectl) echo 'of kubectl' >&2; touch "$here/asked"; after answered ;;
                    systemctl) echo 'of systemctl' >&2; after asked; touch "$here/answered" ;;
                esac
                false
            }`;
        const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
        assert.match(stdout, /systemd does not tell which services run \(of systemctl\)/);
        assert.match(
            stdout,
            /\tcas-end\t\nfact\tapi-server\t200\nfact\tendpoint\t200\nfault\t.* the Nodes \(of kubectl\)\t.*\n$/,
        );
    });
});
