import { strict as assert } from "node:assert";
import { foreignValues } from "../../../components/addons/foreignValues";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

describe("Cilium's values in a new cluster", () => {
    const mistakes = (cniValues: Record<string, unknown>, more = {}) =>
        foreignValues(planCluster(smallCluster({ network: { cni: "cilium", cniValues }, ...more })))
            .map(({ path, words }) => `${path}: ${words}`)
            .join();
    const monitor = { enabled: true, serviceMonitor: { enabled: true } };

    it("must not point to another cluster's API server", () => {
        for (const k8sServiceHost of ["localhost", "127.0.0.1", "198.51.100.7"]) {
            assert.match(
                mistakes({ k8sServiceHost, k8sServicePort: 7445 }),
                /cniValues\.k8sServiceHost: .* is not an address of this cluster's API servers.*192\.0\.2\.10/,
            );
        }
    });

    it("may name the endpoint, a master, or a name in the certificate", () => {
        const kubeadm = { clusterConfiguration: { apiServer: { certSANs: ["localhost"] } } };
        for (const k8sServiceHost of ["192.0.2.10", "192.0.2.11", "localhost", "auto"]) {
            assert.equal(mistakes({ k8sServiceHost }, { kubeadm }), "");
        }
    });

    it("must not ask for a ServiceMonitor, whose CRD comes later", () => {
        assert.match(mistakes({ prometheus: monitor }), /cniValues\.prometheus\.serviceMonitor\.enabled: needs/);
        assert.match(mistakes({ hubble: { relay: { prometheus: monitor } } }), /hubble\.relay\.prometheus/);
        assert.equal(mistakes({ prometheus: { enabled: true, serviceMonitor: { enabled: false } } }), "");
        assert.equal(mistakes({ hubble: { relay: { enabled: false, prometheus: monitor } } }), "");
    });

    it("must route the pod network natively, if any", () => {
        const native = (ipv4NativeRoutingCIDR: string) => ({ routingMode: "native", ipv4NativeRoutingCIDR });
        for (const range of ["10.42.0.0/16", "10.244.0.0/17"]) {
            assert.match(mistakes(native(range)), /ipv4NativeRoutingCIDR: .* does not contain .*10\.244\.0\.0\/16/);
        }
        assert.equal(mistakes(native("10.0.0.0/8")), "");
        assert.equal(mistakes({ ...native("10.42.0.0/16"), ipam: { mode: "eni" } }), "");
    });
});
