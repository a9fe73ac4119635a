import { strict as assert } from "node:assert";
import { stringify } from "yaml";
import { splitSecrets } from "../../cli/init/carriedSecrets";
import { carriedSettings } from "../../cli/init/carriedSettings";
import { differencesInWords } from "../../components/adoption/differences";
import { checkManagedSettings, checkNewMaster, checkStoredSettings } from "../../components/adoption/settingsCheck";
import { planCluster } from "../../config/clusterPlan";
import { smallCluster } from "../support/configs/examples";
import { addEncryptionAndAudit, handMadeFiles, mount } from "../support/editedManifests";
import { assertGolden } from "../support/golden";
import { EditedNodes } from "../support/runningMaster";

describe("the settings that an adopted cluster runs with @long", function () {
    this.timeout(120_000);

    const [first, ...others] = smallCluster().masters;
    const config = (kubeadm = {}) =>
        smallCluster({ masters: [{ ...first, adopt: true }, ...others], network: { cni: "none" }, kubeadm });
    const plan = (kubeadm = {}) => planCluster(config(kubeadm));
    const losses = (all) => differencesInWords(all.filter(({ isLoss }) => isLoss));
    const join = (master, kubeadm = {}) =>
        checkStoredSettings(plan(kubeadm), nodes, [master], { joining: plan().masters.slice(1), upgraded: [] });
    const manage = (master, kubeadm = {}) => checkManagedSettings(plan(kubeadm), nodes, [master], false);
    let nodes: EditedNodes;
    before(() => {
        nodes = new EditedNodes();
    });
    after(() => nodes.host.remove());

    it("have no difference if nobody has edited them", async () => {
        const master = await nodes.edited({});
        assert.deepEqual(await join(master), { differences: [], hostFiles: new Map() });
        assert.deepEqual(await manage(master), []);
        assert.deepEqual(await carriedSettings(plan(), nodes, master), {});
    });

    it("do not include the arguments that an interrupted adoption has left out of kubeadm-config", async () => {
        const lostWith = async (...args) => {
            const master = await nodes.edited({ "kube-apiserver": (spec) => spec.containers[0].command.push(...args) });
            return losses((await join(master)).differences).join();
        };
        assert.equal(
            await lostWith("--shutdown-delay-duration=7s", "--shutdown-watch-termination-grace-period=5s"),
            "",
        );
        assert.match(await lostWith("--shutdown-delay-duration=30s"), /--shutdown-delay-duration/);
        const delay = (value) => ({ apiServer: { extraArgs: [{ name: "shutdown-delay-duration", value }] } });
        const changed = await manage(await nodes.edited({}, {}, delay("7s")), { clusterConfiguration: delay("30s") });
        assert.match(losses(changed).join(), /value of --shutdown-delay-duration/);
    });

    it("are named, and none is lost with what 'init --from' carries", async () => {
        const master = await nodes.edited(
            {
                "kube-apiserver": (spec) => {
                    addEncryptionAndAudit(spec);
                    Object.assign(spec.containers[0], {
                        args: [
                            "--enable-admission-plugins",
                            "EventRateLimit",
                            "--enable-aggregator-routing",
                            "--admission-control-config-file=/etc/kubernetes/pki/admission.yaml",
                        ],
                        env: [{ name: "HTTPS_PROXY", value: "ops:sesame@proxy.example.com" }],
                    });
                    spec.containers[0].resources.requests.cpu = "1";
                },
                "kube-controller-manager": (spec) => spec.containers[0].command.push("--node-cidr-mask-size=25"),
                etcd: (spec) => spec.containers[0].command.push("--quota-backend-bytes=8589934592"),
            },
            {
                ...handMadeFiles,
                "/var/log/kubernetes/audit/audit.log": "{}",
                "/etc/kubernetes/pki/admission.yaml": "plugins:\r\n- name: EventRateLimit\r\n  path: limits.yaml\r\n",
                "/etc/kubernetes/pki/limits.yaml": "limits: []\ncertificate-authority: ca.crt\n",
            },
            { dns: { imageTag: "v1.12.0" } },
        );
        master.certificateNames.push("old.example.com");
        master.otherPods.push("/etc/kubernetes/manifests/kube-vip.yaml");
        master.stored.kubeProxy.mode = "ipvs";
        const carried = await carriedSettings(plan(), nodes, master);
        const { plain, secrets } = splitSecrets(config(carried), carried);
        const found = await manage(master);
        const warnings = differencesInWords(found.filter(({ isLoss }) => !isLoss));
        assertGolden(
            "adoption/carried.yaml",
            stringify({ lost: losses(found), warnings, kubeadm: plain.kubeadm, secrets }, { lineWidth: 0 }),
        );

        assert.deepEqual(losses(await manage(master, carried)), []);
        assert.equal(losses((await join(master)).differences).length, 10);
        const { differences, hostFiles, clusterConfiguration } = await join(master, carried);
        assert.deepEqual([losses(differences), hostFiles.size], [[], 0]);
        assert.match(stringify(clusterConfiguration), /value: \/etc\/kubernetes\/files\/enc.yaml/);

        carried.files["limits.yaml"] = "limits: [other]";
        assert.match(
            losses((await join(master, carried)).differences).join("\n"),
            /^m1: kube-apiserver: the value of --admission-control-config-file.*$/,
        );
    });

    it("need their files on a new master if only kubeadm-config has them", async () => {
        const path = "/etc/kubernetes/enc/enc.yaml";
        const apiServer = {
            extraArgs: [{ name: "encryption-provider-config", value: path }],
            extraVolumes: [{ name: "enc", hostPath: path, mountPath: path, pathType: "File" }],
        };
        const master = await nodes.edited({}, handMadeFiles, { apiServer });
        const { differences, hostFiles, clusterConfiguration } = await join(master);
        assert.deepEqual([differences, clusterConfiguration], [[], undefined]);
        Object.assign(nodes.disks, { m3: { [path]: "another key" }, m4: handMadeFiles });
        const [m2, m3, m4] = await Promise.all(
            ["m2", "m3", "m4"].map(async (name) => losses(await checkNewMaster(name, nodes, hostFiles)).join()),
        );
        assert.match(m2, /enc.yaml is missing/);
        assert.match(m3, /enc.yaml is not that of the other masters/);
        assert.equal(m4, "");
        assert.match(
            losses(await manage(master, { clusterConfiguration: { apiServer } })).join(),
            /which new masters would lack/,
        );

        const completed = await join(master, await carriedSettings(plan(), nodes, master));
        assert.doesNotMatch(stringify(completed.clusterConfiguration), /kubernetes\/enc/);
    });

    it("keep the volume of a KMS plugin's socket", async () => {
        const edit = (spec) => {
            spec.containers[0].command.push("--encryption-provider-config=/opt/kms/config.yaml");
            mount(spec, "kms", "/opt/kms");
        };
        const master = await nodes.edited(
            { "kube-apiserver": edit },
            { "/opt/kms/config.yaml": "endpoint: unix:///opt/kms/plugin.sock\n" },
        );
        assert.match(stringify(await carriedSettings(plan(), nodes, master)), /hostPath: \/opt\/kms\n/);
    });

    it("can be kept by patches, if they are those of one host", async () => {
        const argument = "--bind-address=192.0.2.11";
        const master = await nodes.edited({ "kube-apiserver": (spec) => spec.containers[0].command.push(argument) });
        nodes.disks.w1 = { "/var/lib/kubelet/config.yaml": "maxPods: 50\nreadOnlyPort: 0\nserverTLSBootstrap: false" };
        assert.deepEqual(await carriedSettings(plan(), nodes, master), {});
        const upgrade = async (patches) =>
            losses(
                (
                    await checkStoredSettings(plan({ patches }), nodes, [master], {
                        joining: [],
                        upgraded: plan().workers,
                    })
                ).differences,
            );
        assert.match((await upgrade({})).join("\n"), /^m1: .* --bind-address .*\nw1: .*maxPods: 50$/);
        const patches = {
            "kube-apiserver+json.yaml": stringify([
                { op: "add", path: "/spec/containers/0/command/-", value: argument },
            ]),
            "kubeletconfiguration.yaml": "maxPods: 50",
        };
        assert.deepEqual(await upgrade(patches), []);
    });

    it("include a pod's host names and kubelet's zeros, but no unknown field and no default of kubeadm", async () => {
        const hostAliases = [{ ip: "192.0.2.5", hostnames: ["id.example.com"] }];
        const master = await nodes.edited({ "kube-apiserver": (spec) => Object.assign(spec, { hostAliases }) });
        master.stored.kubelet.ofLaterVersion = {};
        nodes.disks.w1 = { "/var/lib/kubelet/config.yaml": 'maxpods: 200\nevictionHard: { nodefs.available: "0" }' };
        const scheduler = { extraArgs: [{ name: "bind-address", value: "0.0.0.0" }] };
        assert.match(
            losses(await manage(master, { clusterConfiguration: { scheduler } })).join("\n"),
            /^m1: .* hostAliases .*\nw1: .*evictionHard.*$/,
        );
    });
});
