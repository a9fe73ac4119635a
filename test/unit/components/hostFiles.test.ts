import { strict as assert } from "node:assert";
import { stringify } from "yaml";
import { flannel } from "../../../components/addons/flannel";
import { accessRules, administratorsGroup } from "../../../components/hostFiles/accessRules";
import { loggingRequests } from "../../../components/hostFiles/auditPolicy";
import { authenticating } from "../../../components/hostFiles/authentication";
import { containerdConfiguration } from "../../../components/hostFiles/containerdConfiguration";
import { controlPlaneFiles } from "../../../components/hostFiles/controlPlaneFiles";
import { coreDnsPatch } from "../../../components/hostFiles/coreDnsPatch";
import { etcdKubeletConfiguration, etcdMemberConfiguration } from "../../../components/hostFiles/etcdConfiguration";
import { etcdMemberSettings, hostSettings } from "../../../components/hostFiles/hostSettings";
import { roster } from "../../../components/hostFiles/inventory";
import { keepalivedConfiguration } from "../../../components/hostFiles/keepalivedConfiguration";
import {
    initConfiguration,
    masterJoinConfiguration,
    upgradeConfiguration,
    workerJoinConfiguration,
} from "../../../components/hostFiles/kubeadmConfiguration";
import { renderKubeconfig } from "../../../components/hostFiles/kubeconfig";
import { nginxConfiguration } from "../../../components/hostFiles/nginxConfiguration";
import { patchFiles } from "../../../components/hostFiles/patches";
import { refusingRevokedNodes } from "../../../components/hostFiles/revocation";
import { caFiles } from "../../../components/pki/stepIdentities";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig, VirtualIpConfig } from "../../../config/schema/cluster";
import { everyKubeadmSetting } from "../../support/configs/everyKubeadmSetting";
import { hostKey, labPlan, otherCluster, pairCluster, smallCluster } from "../../support/configs/examples";
import { assertGolden } from "../../support/golden";

describe("rendered files", () => {
    const plan = planCluster(smallCluster());
    const lab = labPlan();

    it("kubeadm init: defaults", () => assertGolden("init.yaml", initConfiguration(plan, plan.masters[0])));
    it("kubeadm init: the lab, with kubelet and kube-proxy settings", () =>
        assertGolden("init-lab.yaml", initConfiguration(lab, lab.masters[0])));
    it("kubeadm init: other networks, taints, additional fields, a host by name", () => {
        const other = planCluster(otherCluster());
        assertGolden("init-other.yaml", initConfiguration(other, other.masters[0]));
    });
    const passedThrough = planCluster(everyKubeadmSetting());
    it("kubeadm init: every kubeadm setting, patches, settings per host", () =>
        assertGolden("init-every-setting.yaml", initConfiguration(passedThrough, passedThrough.masters[0])));
    it("kubeadm join: master with every kubeadm setting", () =>
        assertGolden(
            "join-master-every-setting.yaml",
            masterJoinConfiguration(passedThrough, passedThrough.masters[1]),
        ));
    it("kubeadm join: worker with every kubeadm setting", () =>
        assertGolden(
            "join-worker-every-setting.yaml",
            workerJoinConfiguration(passedThrough, passedThrough.workers[0]),
        ));
    it("kubeadm upgrade: master with every kubeadm setting", () =>
        assertGolden(
            "upgrade-every-setting.yaml",
            upgradeConfiguration(passedThrough, passedThrough.masters[1], "master"),
        ));
    it("patches: for the cluster, for one host instead, and for a worker's kubelet only", () => {
        const { masters, workers } = passedThrough;
        const told = [masters[0], masters[1], workers[0]].map((host) => {
            const files = patchFiles(passedThrough, host, masters.includes(host) ? "master" : "worker");
            return files.map(({ path, mode, content }) => `## ${host.name}: ${path} ${mode}\n${content.trimEnd()}\n`);
        });
        assertGolden("patches.txt", told.flat().join("\n"));
    });

    it("kubeadm init: API servers that reject a revoked worker", () => {
        const refusing = refusingRevokedNodes(planCluster(smallCluster({ pki: { revoked: ["w1"] } })));
        const files = controlPlaneFiles(refusing).map(({ path, content }) => `## ${path}\n${content}`);
        assertGolden("init-revoked.yaml", [initConfiguration(refusing, refusing.masters[0]), ...files].join("\n"));
    });
    it("kubeadm init: anonymous requests only for health endpoints", () => {
        const limiting = authenticating(planCluster(smallCluster({ anonymousRequests: "health" })));
        const files = controlPlaneFiles(limiting).map(({ path, content }) => `## ${path}\n${content}`);
        assertGolden("init-anonymous.yaml", [initConfiguration(limiting, limiting.masters[0]), ...files].join("\n"));
    });
    it("kubeadm init: profile of the CIS benchmark, with an argument of the user's", () => {
        const extraArgs = [{ name: "profiling", value: "true" }];
        const kubeadm = { clusterConfiguration: { apiServer: { extraArgs } } };
        const hardened = planCluster(smallCluster({ profile: "cis", kubeadm }));
        const files = controlPlaneFiles(hardened).map(({ path, content }) => `## ${path}\n${content}`);
        assertGolden("init-cis.yaml", [initConfiguration(hardened, hardened.masters[0]), ...files].join("\n"));
    });
    it("kubeadm init: audit log", () => {
        const logging = loggingRequests(planCluster(smallCluster({ audit: "metadata" })));
        const files = controlPlaneFiles(logging).map(({ path, content }) => `## ${path}\n${content}`);
        assertGolden("init-audit.yaml", [initConfiguration(logging, logging.masters[0]), ...files].join("\n"));
    });
    it("access rules for administrators and nodes", () =>
        assertGolden(
            "access.yaml",
            accessRules(administratorsGroup(plan))
                .map((rule) => stringify(rule))
                .join("---\n"),
        ));

    it("kubeadm join: master", () => assertGolden("join-master.yaml", masterJoinConfiguration(plan, plan.masters[1])));
    it("kubeadm join: worker", () => assertGolden("join-worker.yaml", workerJoinConfiguration(plan, plan.workers[0])));

    it("containerd: defaults", () => assertGolden("containerd.toml", containerdConfiguration({})));
    it("containerd: defaults with the lab's settings", () =>
        assertGolden("containerd-lab.toml", containerdConfiguration(lab.containerd)));

    it("nginx: three masters, one of them with an IPv6 address", () => {
        const backEnds = [
            { name: "m1", address: "192.0.2.11" },
            { name: "m2", address: "2001:db8::12" },
            { name: "m3", address: "m3.example.com" },
        ];
        assertGolden(
            "nginx.conf",
            nginxConfiguration({ port: 6443, connectTimeoutSeconds: 2, idleTimeoutHours: 24 }, backEnds),
        );
    });

    it("keepalived: fast, and relaxed with a given interface", () => {
        const of = (virtualIp: ClusterConfig["virtualIp"]) => {
            const { loadBalancers, virtualIp: complete } = planCluster(pairCluster({ virtualIp }));
            return keepalivedConfiguration(loadBalancers[0], complete as VirtualIpConfig, 51);
        };
        assertGolden("keepalived.conf", of({ address: "192.0.2.100" }));
        assertGolden("keepalived-relaxed.conf", of({ address: "192.0.2.100", interface: "eth1", failover: "relaxed" }));
    });

    it("host settings: apt with the default repositories", () =>
        assertGolden("host-apt.conf", hostSettings("m1", "master", plan).content));
    it("host settings: bundle", () => assertGolden("host-bundle.conf", hostSettings("w1", "worker", lab).content));
    it("host settings: user-provided repositories, and a quote in a value", () => {
        const repository = {
            url: "http://mirror.example.com/k8s",
            suite: "stable",
            components: ["main"],
            keyUrl: "http://mirror.example.com/it's.asc",
        };
        const mirrored = planCluster(
            smallCluster({ packages: { source: "apt", kubernetes: repository, containerd: repository } }),
        );
        assertGolden("host-mirror.conf", hostSettings("m1", "master", mirrored).content);
    });

    it("external etcd: configuration of masters, members and their kubelets", () => {
        const hosts = [
            { name: "e2", host: "192.0.2.32", hostKey },
            { name: "e1", host: "e1.example.com", nodeIp: "192.0.2.31", hostKey },
        ];
        const extraArgs = [{ name: "quota-backend-bytes", value: "8589934592" }];
        const planned = planCluster(
            smallCluster({ etcd: { topology: "external", hosts, version: "3.6.11-0", extraArgs } }),
        );
        assertGolden("init-external-etcd.yaml", initConfiguration(planned, planned.masters[0]));
        assertGolden("etcd-member.yaml", etcdMemberConfiguration(planned, planned.etcdHosts[1]));
        assertGolden("etcd-kubelet.yaml", etcdKubeletConfiguration(planned));
        assertGolden("host-etcd.conf", etcdMemberSettings(planned.etcdHosts[1], planned).content);
    });

    it("CoreDNS on different nodes, if there are several and the user does not patch it", () => {
        const [patch] = coreDnsPatch(planCluster(smallCluster()));
        assertGolden("coredns-patch.json", patch.content);
        const patches = { "corednsdeployment+merge.yaml": "spec: { replicas: 3 }" };
        assert.deepEqual(coreDnsPatch(planCluster(smallCluster({ kubeadm: { patches } }))), []);
    });

    it("inventory: masters with their API servers, workers, and a lost master", () => {
        const { masters, workers, ...rest } = smallCluster();
        const [m1, m2, m3] = masters;
        const planned = planCluster({
            ...rest,
            masters: [{ ...m1, nodeIp: "198.51.100.11" }, m2, { ...m3, lost: true }],
            workers,
        });
        assertGolden("roster.txt", roster(planned, () => 22).content);
    });

    it("flannel: plugin installed from an image", () => {
        const objects = flannel({ podSubnet: "10.244.0.0/16", pluginOnHosts: false });
        assertGolden("flannel.yaml", objects.map((object) => stringify(object)).join("---\n"));
    });

    for (const [name, ca] of [
        ["kubeconfig.json", { certificate: "CA\n" }],
        ["kubeconfig-on-host.json", { file: caFiles.node }],
    ] as const) {
        it(name, () =>
            assertGolden(
                name,
                renderKubeconfig({
                    endpoint: "192.0.2.10:6443",
                    user: "kubernetes-admin",
                    ca,
                    client: { certificate: "CERTIFICATE\n", privateKey: "KEY\n" },
                }),
            ),
        );
    }
});
