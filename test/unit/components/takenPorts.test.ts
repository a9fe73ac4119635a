import { strict as assert } from "node:assert";
import { addonManifests } from "../../../components/addons/loadManifest";
import { portsOfServices, takenPorts } from "../../../components/addons/takenPorts";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { pairCluster, smallCluster } from "../../support/configs/examples";
import { userFiles } from "../../support/userFiles";

describe("the ports of load balancers on nodes", () => {
    const write = userFiles();
    const forward = [{ port: 443, nodePort: 30443 }];
    const masters = smallCluster().masters.map((master) => ({ ...master, taints: [] }));
    const onMasters = (changes: Partial<ClusterConfig>) => pairCluster({ loadBalancers: undefined, ...changes });
    const edge = (port: object, pod: object = {}, kind = "DaemonSet") => {
        const spec = { template: { spec: { containers: [{ name: "edge", ports: [port] }], ...pod } } };
        const object = { apiVersion: "apps/v1", kind, metadata: { name: "edge", namespace: "default" }, spec };
        return { forward, addons: [{ name: "edge", manifest: write(JSON.stringify(object)) }] };
    };
    const https = { containerPort: 4443, hostPort: 443 };
    const mistakes = (config: ClusterConfig) => {
        const plan = planCluster(config);
        return takenPorts(plan, addonManifests(plan))
            .map(({ path, words }) => `${path}: ${words}`)
            .join();
    };

    it("are outside the NodePort range, unless the cluster has them already", () => {
        const inRange = [{ port: 32000, nodePort: 30443 }];
        const plan = planCluster(onMasters({ forward: inRange }));
        assert.match(portsOfServices(plan, forward)[0].words, /32000 is in the NodePort range/);
        assert.deepEqual(portsOfServices(plan, inRange), []);
        assert.deepEqual(portsOfServices(planCluster(onMasters({ forward }))), []);
        assert.deepEqual(portsOfServices(planCluster(pairCluster({ forward: inRange }))), []);
    });

    it("are not those of the network add-on", () => {
        for (const [cni, port, user] of [
            ["cilium", 4240, "used by cilium"],
            ["calico", 9099, "used by calico"],
        ] as const) {
            const changes = { network: { cni }, forward: [{ port, nodePort: 30443 }] };
            assert.throws(() => planCluster(onMasters(changes)), new RegExp(`forward\\[0\\].port: ${port} is ${user}`));
            planCluster(pairCluster(changes));
        }
    });

    it("are refused to the pods of an add-on", () => {
        assert.match(
            mistakes(onMasters({ masters, ...edge({ containerPort: 8443 }, { hostNetwork: true }) })),
            /addons\[0\]\.manifest: the DaemonSet edge takes port 8443 of its node, and can run on m1/,
        );
        assert.match(mistakes(onMasters({ masters, ...edge(https, {}, "Deployment") })), /takes port 443/);
        for (const toleration of [
            { operator: "Exists" },
            { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
        ]) {
            const pod = { tolerations: [toleration], nodeSelector: { "kubernetes.io/os": "linux" } };
            assert.match(mistakes(onMasters(edge(https, pod))), /takes port 443/);
        }
    });

    it("are free for pods that run elsewhere, stay in their own network, or use UDP", () => {
        for (const config of [
            onMasters(edge(https)),
            onMasters(edge(https, { tolerations: [{ operator: "Exists", effect: "NoExecute" }] })),
            pairCluster({ masters, ...edge(https) }),
            onMasters({ masters, ...edge(https, { nodeSelector: { "example.com/edge": "true" } }) }),
            onMasters({ masters, ...edge(https, { affinity: { nodeAffinity: {} } }) }),
            onMasters({ masters, ...edge({ containerPort: 443 }) }),
            onMasters({ masters, ...edge({ ...https, protocol: "UDP" }) }),
        ]) {
            assert.equal(mistakes(config), "");
        }
    });
});
