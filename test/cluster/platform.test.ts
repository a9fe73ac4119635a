import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { waitFor } from "../../components/pulumi/waiting";
import type { AddonConfig } from "../../config/schema/addons";
import { S3Server } from "../../lab/s3Server";
import { cloudControllerImage } from "../../toolchain/cloudController/cloudController";
import { pieceFolder } from "../../toolchain/locate";
import { veleroImages } from "../../toolchain/velero/velero";
import { addonFiles } from "../support/addonFiles";
import { codeBelow } from "../support/docs";
import { importImages, upWithImages } from "../support/lab/addonImages";
import { cluster, describePart } from "../support/lab/parts";
import { testImage } from "../support/lab/testImage";

const page = "docs/addons.md";
const uninitialized = "node.cloudprovider.kubernetes.io/uninitialized";
const images = [cloudControllerImage, ...veleroImages];

/** The machines of the fake cloud: toolchain/cloudController/main.go */
const cloud = (machines: Record<string, string>): string => `
{ apiVersion: v1, kind: ConfigMap, metadata: { name: machines, namespace: kube-system }, data: ${JSON.stringify(machines)} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: machines, namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: ServiceAccount, name: cloud-controller-manager, namespace: kube-system }]
`;

const volumeOn = (node: string): string => `
apiVersion: v1
kind: PersistentVolume
metadata: { name: ${node} }
spec:
  storageClassName: local
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /srv/volume }
  nodeAffinity:
    required: { nodeSelectorTerms: [matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${node}] }]] }
`;

const shop = `
{ apiVersion: v1, kind: Namespace, metadata: { name: shop } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: shop, namespace: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{ name: shop, image: "${testImage}", command: [sleep, "86400"], volumeMounts: [{ name: data, mountPath: /data }] }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: local, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

describePart("a cloud controller and Velero", { hosts: ["m1"], creates: true }, () => {
    const [copyController] = codeBelow(page, "A cloud controller", "sh");
    const [generate, setSecrets, backUp, restore] = codeBelow(page, "Back up volumes", "sh");
    const addonsBelow = (heading: string): AddonConfig[] => parse(codeBelow(page, heading, "yaml")[0]).addons;
    const [controller] = addonsBelow("A cloud controller");
    const [keys, ...ofVelero] = addonsBelow("Back up volumes");
    const file = (name: string): string => join(cluster.stack.folder, name);
    const field = (object: string, path: string): string => cluster.kubectl("get", object, `-o=jsonpath={${path}}`);
    const inShop = (command: string): string =>
        cluster.kubectl("-n=shop", "exec", "shop-0", "-c=shop", "--", "sh", "-ec", command);
    let server: S3Server;
    /** Checksum of the volume's file. */
    let orders: string;

    it("charts and manifests are installed before a controller has initialized the nodes, unlike ordinary pods", () => {
        const { greeting, kinds, sample } = addonFiles(cluster.stack.folder);
        const addons = [greeting, kinds, sample];
        cluster.upWithHosts({ m1: { taints: [] } }, { cloudProvider: "external", addons, protect: false });
        cluster.kubectl("get", "--namespace=greeting", "secret/greeting", "sample/first");
        assert.deepEqual(cluster.readyNodes(), ["m1"]);
        assert.equal(field("node/m1", ".spec.taints[*].key"), uninitialized);
        assert.equal(cluster.kubectl("get", "pods", "-A", "-l=k8s-app=kube-dns", "-o=jsonpath={..nodeName}"), "");
        assert.match(cluster.stack.status().output, /no cloud controller has initialized its Node/);
    });

    it("the controller initializes the master, and makes it the backend of a load balancer", async () => {
        for (const piece of ["cloud-controller", "velero"]) {
            symlinkSync(join(pieceFolder(piece), "images.tar"), file(`${piece}.tar`));
        }
        await importImages(cluster.lab, "m1", cluster.stack.folder, images);
        run(copyController);
        edit(controller.manifest, "IfNotPresent", "Never"); // lab hosts reach no registry
        cluster.up({ addons: [cloudWith("m1"), controller] });
        await isInitialized("m1");
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=120s");
        cluster.kubectl("create", "service", "loadbalancer", "web", "--tcp=80");
        await hasBackends("m1");
        await eventually(() => assert.equal(field("service/web", ".status.loadBalancer.ingress[0].ip"), "192.0.2.80"));
    });

    it("it initializes workers that join", async () => {
        await cluster.add("w1", "w2");
        setMachines({ w1: cluster.addressOf("w1"), w2: cluster.addressOf("w2") });
        cluster.up();
        await isInitialized("w1");
        await isInitialized("w2");
        await hasBackends("m1 w1 w2");
    });

    it("one worker leaves, and another is lost after the controller has deleted its Node", async () => {
        await cluster.lose("w2");
        setMachines({ w2: null });
        cluster.kubectl("wait", "--for=delete", "node/w2", "--timeout=180s");
        cluster.upWithHosts({ w1: null, w2: { lost: true } });
        await hasBackends("m1");
        await cluster.hasItsHosts();
        await cluster.lose("w1");
        cluster.change(cluster.hostsWith({ w2: null }));
    });

    it("Velero is installed as the page says", async () => {
        await cluster.lab.up(["lb2"]);
        server = await S3Server.start(cluster.lab, "lb2");
        await server.inBucket("mkdir ../backups");
        run(generate, cluster.kubeconfigFile());
        edit("velero/velero.yaml", "IfNotPresent", "Never");
        edit("velero/backups.yaml", "https://s3.example.com", server.settings.endpoint);
        await cluster.lab.ssh("m1", "mkdir /srv/volume");
        cluster.up({ addons: addonsFor("m1") });
        await cluster.isSettled();
    });

    it("it backs up a namespace with its volume", async () => {
        cluster.apply(shop);
        cluster.kubectl("--namespace=shop", "rollout", "status", "statefulset/shop", "--timeout=120s");
        orders = inShop("cd /data; echo unmistakable >orders; head -c 3000000 /dev/urandom >>orders; sha256sum orders");
        await locationIsAvailable();
        hasCompleted("backup", run(backUp, cluster.kubeconfigFile()));
        assert.equal(await server.inBucket("grep -rla unmistakable ../backups | wc -l"), "0");
    });

    it("another cluster gets both in its first run", async () => {
        const uid = cluster.uid();
        cluster.destroy();
        await cluster.lose("m1");
        await cluster.lab.up(["m2"]);
        await cluster.lab.ssh("m2", "mkdir /srv/volume");
        edit("velero/backups.yaml", "ReadWrite", "ReadOnly");
        cluster.change({ ...cluster.hostsWith({ m1: null, m2: { taints: [] } }), addons: addonsFor("m2") });
        await upWithImages(cluster, ["m2"], cluster.stack.folder, images);
        assert.notEqual(cluster.uid(), uid);
        await isInitialized("m2");
    });

    it("and Velero restores the namespace there, with the volume's data", async () => {
        await locationIsAvailable();
        cluster.kubectl("--namespace=velero", "wait", "--for=create", "backup/first", "--timeout=120s");
        hasCompleted("restore", run(restore, cluster.kubeconfigFile()));
        cluster.kubectl("--namespace=shop", "rollout", "status", "statefulset/shop", "--timeout=120s");
        assert.equal(inShop("cd /data; sha256sum orders"), orders);
    });

    function cloudWith(master: string): AddonConfig {
        return cluster.manifest("cloud", cloud({ [master]: cluster.addressOf(master) }));
    }

    /** Also sets the secrets that the page names. */
    function addonsFor(master: string): AddonConfig[] {
        const before = [cloudWith(master), controller, cluster.manifest("volume", volumeOn(master))];
        const [secretKey, password] = setSecrets.replaceAll("[0]", `[${before.length}]`).match(/cluster\.[^']+/g);
        cluster.secrets = { [secretKey]: server.secretAccessKey, [password]: "a password for volumes" };
        return [...before, { ...keys, values: { accessKeyId: server.settings.accessKeyId } }, ...ofVelero];
    }

    /** Creates machines in the cloud, or with null deletes them. */
    function setMachines(data: Record<string, string | null>): void {
        cluster.kubectl("--namespace=kube-system", "patch", "configmap/machines", "--patch", JSON.stringify({ data }));
    }

    function isInitialized(node: string): Promise<void> {
        return eventually(() => {
            const { metadata, spec } = JSON.parse(cluster.kubectl("get", "node", node, "--output=json"));
            assert.deepEqual(
                [spec.providerID, metadata.labels["topology.kubernetes.io/zone"], spec.taints],
                [`example://${node}`, "lab", undefined],
            );
        });
    }

    function hasBackends(nodes: string): Promise<void> {
        return eventually(() => {
            const log = cluster.kubectl("--namespace=kube-system", "logs", "daemonset/cloud-controller-manager");
            assert.equal(log.match(/(?<=backends of web: ).*/g)?.at(-1), `[${nodes}]`);
        });
    }

    function locationIsAvailable(): Promise<void> {
        return eventually(() => {
            const location = cluster.kubectl("--namespace=velero", "get", "backupstoragelocation/default", "-o=yaml");
            assert.match(location, /phase: Available/);
        });
    }

    /** Velero's command succeeds even if its backup or restore has failed. */
    function hasCompleted(kind: string, output: string): void {
        assert.match(output, new RegExp(`^${kind} completed with status: Completed\\.`, "im"));
    }

    function edit(name: string, from: string, to: string): void {
        const text = readFileSync(file(name), "utf8");
        assert.ok(text.includes(from), `${name} lacks ${from}`);
        writeFileSync(file(name), text.replaceAll(from, to));
    }

    /** Runs commands of the page in the project, and returns what they print. */
    function run(commands: string, KUBECONFIG = "/dev/null"): string {
        const { status, stdout } = spawnSync("bash", ["--norc", "-ec", `exec 2>&1\n${commands}`], {
            cwd: cluster.stack.folder,
            env: { PATH: `${pieceFolder("velero")}/bin:${process.env.PATH}`, HOME: cluster.stack.folder, KUBECONFIG },
            encoding: "utf8",
            timeout: 300_000,
        });
        assert.equal(status, 0, `${commands}\n${stdout}`);
        return stdout;
    }

    async function eventually(check: () => void): Promise<void> {
        const nothingMissing = async (): Promise<string[]> => {
            check();
            return [];
        };
        assert.deepEqual(await waitFor(nothingMissing, 120), []);
    }
});
