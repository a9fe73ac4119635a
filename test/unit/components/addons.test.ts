import { strict as assert } from "node:assert";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { containersOf } from "../../../components/addons/calico";
import { cilium } from "../../../components/addons/cilium";
import { networkManifest } from "../../../components/addons/networkManifest";
import { knownAddresses } from "../../../components/cluster/lateAddresses";
import { initConfiguration, workerJoinConfiguration } from "../../../components/hostFiles/kubeadmConfiguration";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { rememberSecrets } from "../../../config/validation/secrets";
import { check } from "../../../config/validation/validate";
import { addonFiles, calicoLike } from "../../support/addonFiles";
import { hostKey } from "../../support/configs/examples";
import { type Registered, register } from "../../support/engine/register";
import { registerAddons } from "../../support/engine/registerAddons";
import { userFiles } from "../../support/userFiles";

const cluster = (changes: Partial<ClusterConfig>): ClusterConfig => ({
    kubernetesVersion: "1.37.2",
    endpoint: "api.example.com:8443",
    masters: [{ name: "m1", host: "192.0.2.11", hostKey }],
    workers: [{ name: "w1", host: "192.0.2.21", hostKey }],
    ...changes,
});

/** The paths of the mistakes. */
function refused(changes: Partial<ClusterConfig>): string[] {
    const checked = check(cluster(changes), undefined);
    return "mistakes" in checked ? checked.mistakes.map(({ path }) => path) : [];
}

describe("add-ons", () => {
    const write = userFiles();
    const remote = { name: "remote", chart: "web", repository: "https://example.com/charts", version: "1.2.3" };
    const named = (resources: Registered[], name: string) =>
        resources.find((one) => one.name === `c-addons-${name}`) as Registered;
    let folder: string;
    let files: ReturnType<typeof addonFiles>;
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "addons-"));
        files = addonFiles(folder);
    });
    after(() => rmSync(folder, { recursive: true }));
    afterEach(() => rememberSecrets([]));

    it("come after the network and after each other, and charts after all nodes", async () => {
        const resources = await register(["c", cluster({ addons: [files.kinds, remote, files.sample] })]);
        const comesAfter = (name: string, other: string) =>
            named(resources, name).dependencies.some((urn) => urn.endsWith(`::c-${other}`));
        const crd = "listed-kinds-customresourcedefinition-samples.example.com";
        assert.ok(comesAfter(crd, "addons-network-daemonset-kube-flannel-kube-flannel-ds"));
        assert.ok(comesAfter("listed-remote", `addons-${crd}`) && comesAfter("listed-remote", "w1-join"));
        assert.ok(comesAfter("listed-sample-sample-first", "addons-listed-remote"));
        const { name, namespace, chart, version, repositoryOpts } = named(resources, "listed-remote").inputs;
        assert.deepEqual(
            [name, namespace, chart, version, repositoryOpts],
            ["remote", "kube-system", "web", "1.2.3", { repo: remote.repository }],
        );
    });

    it("come after Cilium's release", async () => {
        const resources = await register(["c", cluster({ network: { cni: "cilium" }, workers: [], addons: [remote] })]);
        assert.equal(named(resources, "network").inputs.chart, "cilium");
        assert.ok(named(resources, "listed-remote").dependencies.some((urn) => urn.endsWith("::c-addons-network")));
    });

    it("change when a file of a local chart changes", async () => {
        const config = cluster({ network: { cni: "none" }, workers: [], addons: [files.greeting] });
        const inputs = async () => named(await register(["c", config]), "listed-greeting").inputs;
        const before = await inputs();
        assert.deepEqual(await inputs(), before);
        appendFileSync(join(files.greeting.chart, "values.yaml"), "\n");
        assert.notDeepEqual(await inputs(), before);
    });

    it("keep null in values, and get the deprecated allowNullValues only for an old plugin or an unchanged release", async () => {
        const values = { words: null, passwords: [] };
        const inputs = ({ state }) => state.find(({ type }) => type.endsWith(":Release")).outputs;
        const fresh = inputs(await registerAddons([{ ...remote, values }]));
        assert.deepEqual([fresh.values, fresh.allowNullValues], [values, undefined]);

        process.env.KUBEADM_HA_ALLOW_NULL_VALUES = "true";
        const earlier = await registerAddons([{ ...remote, values }]).finally(() => {
            delete process.env.KUBEADM_HA_ALLOW_NULL_VALUES;
        });
        assert.equal(inputs(earlier).allowNullValues, true);
        // As 0.4.0 has saved it.
        assert.equal(earlier.state.find(({ urn }) => /:Stash::.*remote$/.test(urn)).outputs.input, "98e4ebaacf92");
        assert.deepEqual((await registerAddons([{ ...remote, values }], earlier.state)).state, earlier.state);

        const upgrade = [{ ...remote, values, version: "1.2.4" }];
        const upgraded = await registerAddons(upgrade, earlier.state);
        assert.deepEqual([inputs(upgraded).values, inputs(upgraded).allowNullValues], [values, undefined]);
        assert.deepEqual((await registerAddons(upgrade, upgraded.state)).state, upgraded.state);
    });

    it("keep the secrets of the stack file, and those of a program", async () => {
        rememberSecrets([{ path: "cluster.addons[0].values.passwords[0]", value: "first" }]);
        const addons = [
            { ...remote, values: { passwords: ["first"] } },
            { ...files.greeting, values: { login: { password: pulumi.secret("second") } } },
        ];
        const { known } = await knownAddresses(cluster({ addons, workers: [], network: { cni: "none" } }));
        const resources = await register(["c", known]);
        for (const name of ["listed-remote", "listed-greeting"]) {
            const text = JSON.stringify(named(resources, name).inputs);
            assert.match(text, new RegExp(`${pulumi.runtime.specialSecretSig}.*(first|second)`));
        }
    });

    it("are refused if their settings do not fit together", () => {
        const cases: [Partial<ClusterConfig>, string][] = [
            [{ addons: [{ name: "a" }] }, "addons[0].chart"],
            [{ addons: [{ ...remote, name: "A" }] }, "addons[0].name"],
            [{ addons: [remote, remote] }, "addons[1].name"],
            [{ addons: [{ ...remote, version: undefined }] }, "addons[0].version"],
            [{ addons: [{ ...remote, repository: undefined }] }, "addons[0].repository"],
            [{ addons: [{ ...remote, repository: "http://example.com" }] }, "addons[0].repository"],
            [{ addons: [{ name: "a", chart: "oci://example.com/a" }] }, "addons[0].version"],
            [{ addons: [{ name: "a", chart: "http://example.com/a.tgz" }] }, "addons[0].chart"],
            [{ addons: [{ name: "a", chart: folder }] }, "addons[0].chart"],
            [{ addons: [{ ...files.greeting, version: "1.0.0" }] }, "addons[0].version"],
            [{ addons: [{ ...files.kinds, values: {} }] }, "addons[0].values"],
            [{ addons: [{ name: "a", manifest: "./missing.yaml" }] }, "addons[0].manifest"],
            [{ addons: [{ ...remote, name: "cilium" }], network: { cni: "cilium" } }, "addons[0].name"],
            [{ network: { cniValues: {} } }, "network.cniValues"],
            [{ network: { cni: "cilium", cniSource: "cilium.tgz" } }, "network.cniSource"],
            [{ network: { cni: "calico", cniEnv: { installation: {} } } }, "network.cniEnv.installation"],
            [{ network: { cni: "calico", cniValues: { MTU: 1400 } } }, "network.cniValues"],
            [{ network: { cni: "cilium", cniEnv: { MTU: 1400 } } }, "network.cniEnv"],
        ];
        for (const [changes, path] of cases) {
            assert.deepEqual(refused(changes), [`cluster.${path}`]);
        }
    });

    it("need an exact version, as a setting, a tag or a digest", () => {
        const chart = "oci://example.com:5000/a";
        const digest = `@sha256:${"0".repeat(64)}`;
        for (const version of ["*", "^3", "3", "3.1", "3.1.x", ">=3.1.0", "3.1.0||4.0.0"]) {
            assert.deepEqual(refused({ addons: [{ ...remote, version }] }), ["cluster.addons[0].version"], version);
            assert.deepEqual(refused({ addons: [{ name: "a", chart, version }] }), ["cluster.addons[0].version"]);
        }
        for (const version of ["1.2.3", "v1.2.3", "1.2.3-rc.1+build.5"]) {
            assert.deepEqual(
                refused({
                    addons: [
                        { ...remote, version },
                        { name: "a", chart, version },
                    ],
                }),
                [],
            );
        }
        for (const end of [":1.2.3", digest, `:1.2.3${digest}`]) {
            assert.deepEqual(refused({ addons: [{ name: "a", chart: chart + end }] }), [], end);
            assert.deepEqual(refused({ addons: [{ name: "a", chart: chart + end, version: "1.2.3" }] }), [], end);
        }
        for (const end of [":latest", ":1.2", "@sha256:0"]) {
            assert.deepEqual(refused({ addons: [{ name: "a", chart: chart + end }] }), ["cluster.addons[0].chart"]);
            const network = { cni: "cilium", cniSource: chart + end } as const;
            assert.deepEqual(refused({ network }), ["cluster.network.cniSource"]);
        }
        const twice = { name: "a", chart: `${chart}:1.2.3`, version: "1.2.4" };
        assert.deepEqual(refused({ addons: [twice] }), ["cluster.addons[0].version"]);
    });

    it("refuse Calico without kube-proxy", () => {
        const network = { cni: "calico" } as const;
        assert.deepEqual(refused({ network }), []);
        for (const kubeadm of [
            { clusterConfiguration: { proxy: { disabled: true } } },
            { initConfiguration: { skipPhases: ["addon/kube-proxy"] } },
        ]) {
            assert.deepEqual(refused({ network, kubeadm }), ["cluster.network.cni"]);
        }
    });

    it("take single values as secrets, and say so if all values are one", async () => {
        const addons = [{ ...remote, values: pulumi.secret({ password: "first" }) as never }];
        await assert.rejects(knownAddresses(cluster({ addons })), /values: is a secret; only single values in it/);
        const { known } = await knownAddresses(cluster({ network: { cniEnv: { TOKEN: pulumi.secret("second") } } }));
        assert.ok(pulumi.Output.isInstance(known.network?.cniEnv?.TOKEN));
    });

    it("keep Cilium from renaming the CNI files of other programs, and give it host ports", () => {
        const cniOf = (cniValues = {}) =>
            cilium(planCluster(cluster({ network: { cni: "cilium", cniValues } }))).values.cni;
        assert.deepEqual(
            [cniOf(), cniOf({ cni: { exclusive: true }, kubeProxyReplacement: true })],
            [{ exclusive: false, chainingMode: "portmap" }, { exclusive: true }],
        );
    });

    it("get nodes that wait for a cloud controller with cloudProvider: external", () => {
        const plan = planCluster(cluster({ cloudProvider: "external" }));
        for (const file of [initConfiguration(plan, plan.masters[0]), workerJoinConfiguration(plan, plan.workers[0])]) {
            assert.match(file, /name: node-ip\n.*\n *- name: cloud-provider\n *value: "?external/);
        }
    });

    it("give Calico the pod network, the Node's address and the user's values", () => {
        const cniSource = write(calicoLike("vxlan", { CALICO_IPV4POOL_VXLAN: "CrossSubnet", MTU: "0" }), "calico.yaml");
        const network = { cni: "calico", cniSource, podSubnet: "10.32.0.0/16", cniEnv: { MTU: 1400 } } as const;
        assert.deepEqual(networkManifest(planCluster(cluster({ network })))?.objects.flatMap(containersOf)[0].env, [
            { name: "CALICO_IPV4POOL_CIDR", value: "10.32.0.0/16" },
            { name: "IP_AUTODETECTION_METHOD", value: "kubernetes-internal-ip" },
            { name: "CALICO_IPV4POOL_VXLAN", value: "Always" },
            { name: "MTU", value: "1400" },
        ]);
        const other = planCluster(cluster({ network: { cni: "calico", cniSource: files.kinds.manifest } }));
        assert.throws(() => networkManifest(other), /cniSource: has no DaemonSet with a container calico-node/);
    });

    it("let Helm keep Cilium's Namespace, without which 'removeCni' would be refused", () => {
        const { values } = cilium(planCluster(cluster({ network: { cni: "cilium" } })));
        assert.deepEqual(values.secretsNamespaceAnnotations, { "helm.sh/resource-policy": "keep" });
    });

    it("tell Cilium what kube-proxy would know of Services", () => {
        const valuesWith = (value: string) => {
            const apiServer = { extraArgs: [{ name: "service-node-port-range", value }] };
            const kubeadm = { clusterConfiguration: { proxy: { disabled: true }, apiServer } };
            return cilium(planCluster(cluster({ network: { cni: "cilium" }, kubeadm }))).values;
        };
        const { nodePort, loadBalancer } = valuesWith("30000-40000");
        assert.deepEqual([nodePort, loadBalancer], [{ range: "30000,40000" }, { serviceTopology: true }]);
        assert.deepEqual([valuesWith("30000-65535").nodePort, valuesWith("30000").nodePort], [undefined, undefined]);
    });

    it("give Cilium the nodes' pod networks, and the endpoint if there is no kube-proxy", () => {
        const network = { cni: "cilium", cniValues: { operator: { replicas: 3 } } } as const;
        const { values } = cilium(planCluster(cluster({ network })));
        assert.deepEqual(values.ipam, {
            mode: "kubernetes",
            operator: { clusterPoolIPv4PodCIDRList: ["10.244.0.0/16"] },
        });
        assert.deepEqual([values.operator, values.k8sServiceHost], [{ rollOutPods: true, replicas: 3 }, undefined]);
        const kubeadm = { clusterConfiguration: { proxy: { disabled: true } } };
        const alone = cilium(planCluster(cluster({ network, kubeadm }))).values;
        assert.deepEqual(
            [alone.kubeProxyReplacement, alone.k8sServiceHost, alone.k8sServicePort],
            [true, "api.example.com", 8443],
        );
    });
});
