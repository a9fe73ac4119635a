import { strict as assert } from "node:assert";
import { accessFiles } from "../../../components/hostFiles/accessRules";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";
import { HostFolder } from "../../support/hostFolder";

describe("the groups of adminGroups", () => {
    const own = "kubeadm-ha:administrators-1";

    /** Runs grant-access in a cluster whose binding has "oidc:kept" and "oidc:former". */
    function grant(adminGroups: string[], argument = ""): { subjects: string[]; report: string } {
        const host = new HostFolder();
        try {
            host.write("etc/kubeadm-ha/host.conf", "");
            const oidc = [{ issuer: "https://login.example.com", audiences: ["kubernetes"], adminGroups }];
            for (const { path, content } of accessFiles(planCluster(smallCluster({ oidc })))) {
                host.write(path, content);
            }
            const { status, stdout, stderr } = host.run(
                ["core/receive", "control-plane/endpoint", "control-plane/node-restriction", "control-plane/settings"],
                `for each in receive_files wait_for_api_server restricts_nodes identity_in curl change_endpoint_of_cluster; do eval "$each() { :; }"; done
                ENDPOINT=here
                kube() {
                    case $* in
                        *apply*) cp "\${*: -1}" applied ;;
                        *go-template*) printf '"%s"\\n' ${own} oidc:kept oidc:former ;;
                        *) echo ${own} ;;
                    esac
                }
                set -- ${argument}
                . scripts/steps/grant-access.sh`,
            );
            assert.equal(status, 0, stderr);
            const { subjects } = JSON.parse(host.read("applied")).items.at(-1);
            return { subjects: subjects.map(({ name }: { name: string }) => name), report: stdout };
        } finally {
            host.remove();
        }
    }

    it("lose their rights before the masters change, and get none", () => {
        const { subjects, report } = grant(["on call", "kept"]);
        assert.deepEqual(subjects, [own, "oidc:kept"]);
        assert.match(report, /^withheld=\d+\n$/);
        assert.deepEqual(grant(["kept"]), { subjects, report: "" });
        assert.deepEqual(grant([]), { subjects: [own], report: "" });
    });

    it("get them afterwards", () => {
        assert.deepEqual(grant(["on call", "kept"], "groups").subjects, [own, "oidc:on call", "oidc:kept"]);
    });
});
