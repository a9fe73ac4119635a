import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { parseAnswer } from "../../../components/hostReport/hostAnswer";
import { networkAddons } from "../../../config/networkAddons";
import { projectFolder } from "../../../toolchain/projectState";

describe("what hosts tell about the pod network", () => {
    const bash = (script: string): string =>
        execFileSync("bash", ["-uo", "pipefail", "-c", script], { cwd: `${projectFolder}/hosts`, encoding: "utf8" });

    const podNetwork = (agent: string) =>
        parseAnswer(
            bash(`. status/cluster.sh
                find() { :; }
                ask_own_api_server() {
                    case $3 in
                        daemonsets) printf 'workload\\tother\\tDaemonSet\\tkube-system\\t%s\\t2\\t1\\ta=b,\\n' ${agent} ${agent}-envoy ;;
                        pods) printf 'p\\tw1\\tunready\\n' ;;
                    esac
                }
                tell_pod_network 2 600`),
        );

    it("knows an add-on's agent by its name, whichever folder it mounts", () => {
        for (const { agent } of Object.values(networkAddons)) {
            const { workloads, pods } = podNetwork(agent.name);
            assert.deepEqual([workloads.map(({ part }) => part), pods.length], [["addon", "other"], 1]);
        }
    });

    it("asks the API server nothing after the deadline", () => {
        assert.equal(podNetwork("cilium").facts["pod-network"], "read");
        const slow = bash(`. status/cluster.sh
            find() { :; }
            list_pods() { SECONDS=$((SECONDS + 600)); }
            ask_own_api_server() { :; }
            tell_pod_network 2 600`);
        assert.equal(slow, "fact\tpod-network\tunread\n");
    });

    it("counts only the networks of a host's own addresses as attached", () => {
        const routes = [
            "192.0.2.0/24 dev eth0 proto kernel scope link src 192.0.2.5",
            "10.0.0.0/8 dev wg0 scope link",
            "172.16.0.0/12 via 192.0.2.1 dev eth0 proto dhcp",
        ];
        const told = bash(`STEP_LIB=lib STEP_NAME=test; . lib/node/pod-facts.sh
            SERVICE_SUBNETS= RESOLV_CONF=/dev/null
            ip() { echo '${routes.join("\n")}'; }
            blockers_of() { :; }; active_firewalls() { :; }
            modprobe() { :; }
            fact() { [ "$1" != routes ] || echo "$2"; }
            tell_pod_facts`);
        assert.equal(told, "192.0.2.0/24,attached 10.0.0.0/8,routed 172.16.0.0/12,routed\n");
    });
});
