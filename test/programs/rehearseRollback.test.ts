import { strict as assert } from "node:assert";
import { parse, stringify } from "yaml";
import { listFile, stepInput } from "../../components/hostFiles/delivery";
import { ContainerMaster } from "../support/containerMaster";
import type { ShellRun } from "../support/hostFolder";

/** With REAL_OLDER=1, the older API server is that of its bundle. Otherwise the present one emulates it. */
const isReal = process.env.REAL_OLDER === "1";
const older = "1.36.3";
const password = "never-in-a-log";
const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const kubectl = "kubectl --kubeconfig /etc/kubernetes/super-admin.conf";
/** On the master's own loopback interface. It notes each connection in the file `calls`. */
const webhook = "https://127.0.0.1:9443";

const configuration = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: { name: m1 }
localAPIEndpoint: { advertiseAddress: 192.0.2.11 }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: VERSION
encryptionAlgorithm: ECDSA-P256
apiServer:
  extraArgs: [{ name: encryption-provider-config, value: /etc/kubernetes/pki/encryption.yaml }]
`;

/** In /etc/kubernetes/pki. */
const files = {
    "encryption.yaml": `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{ resources: [secrets], providers: [{ secretbox: { keys: [{ name: one, secret: ${"A".repeat(43)}= }] } }] }]`,
    "policy.yaml": `
apiVersion: audit.k8s.io/v1
kind: Policy
rules: [{ level: RequestResponse }]`,
    "webhook.conf": `
apiVersion: v1
kind: Config
current-context: it
clusters: [{ name: it, cluster: { server: "${webhook}" } }]
contexts: [{ name: it, context: { cluster: it } }]`,
};

const furtherArguments = [
    "--audit-policy-file=/etc/kubernetes/pki/policy.yaml",
    "--audit-log-path=/etc/kubernetes/pki/audit.log",
    "--audit-webhook-config-file=/etc/kubernetes/pki/webhook.conf",
    "--audit-webhook-mode=blocking-strict",
    `--oidc-issuer-url=${webhook}`,
    "--oidc-client-id=kubernetes",
    ...["--enable-admission-plugins", "MutatingAdmissionWebhook,NodeRestriction,ValidatingAdmissionWebhook"],
    "--v=10",
];

const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
        group: "example.com",
        scope: "Namespaced",
        names: { plural: "widgets", kind: "Widget" },
        versions: ["v1", "v2"].map((name) => ({ name, served: true, storage: name === "v1", schema })),
    },
};

const widget = (name: string): object => ({
    apiVersion: "example.com/v2",
    kind: "Widget",
    metadata: { name, namespace: "default" },
    spec: { size: 1 },
});

/** Each would fail a request that needs it. */
const withoutServers = [
    {
        apiVersion: "apiregistration.k8s.io/v1",
        kind: "APIService",
        metadata: { name: "v1.metrics.example.com" },
        spec: {
            ...{ group: "metrics.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 },
            service: { namespace: "default", name: "metrics" },
        },
    },
    {
        ...definition,
        spec: {
            ...definition.spec,
            conversion: {
                strategy: "Webhook",
                webhook: { conversionReviewVersions: ["v1"], clientConfig: { url: webhook } },
            },
        },
    },
    {
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: "ValidatingWebhookConfiguration",
        metadata: { name: "everything" },
        webhooks: [
            {
                ...{ name: "all.example.com", sideEffects: "None", admissionReviewVersions: ["v1"] },
                clientConfig: { url: webhook },
                rules: [{ operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"] }],
            },
        ],
    },
];

/** The older version serves all but the first, but has their features switched off. */
const ofUser = [
    "clustertrustbundles.certificates.k8s.io/of-user",
    "deployments.apps/default/web:spec.template.spec.volumes.emptyDir.mode",
    "deployments.apps/default/web:spec.template.spec.volumes.projected.sources.clusterTrustBundle",
    "horizontalpodautoscalers.autoscaling/default/to-zero",
    "jobs.batch/default/gated:spec.template.spec.volumes.emptyDir.mode",
    "pods/default/gated:spec.volumes.emptyDir.mode",
];
const pki = "/etc/kubernetes/pki/etcd";
const inMember = `crictl exec etcd etcdctl --cacert ${pki}/ca.crt --cert ${pki}/peer.crt --key ${pki}/peer.key`;
const inCopy = "ctr --namespace k8s.io tasks exec --exec-id $RANDOM kubeadm-ha-test-restore etcdctl";

describe("step rehearse-rollback @long", function () {
    this.timeout(600_000);
    let master: ContainerMaster;
    let unchanged: string;

    before(async function () {
        if (process.getuid?.() !== 0) {
            this.skip();
        }
        master = new ContainerMaster();
        const emulate = isReal ? "" : 'set -- "$@" --emulated-version=1.36';
        await master.start(`if [[ $* == *:v${older}* ]]; then . ${master.folder}/before-older; ${emulate}\nfi`);
        await initialize();
        await writeObjects();
        await master.shell("ctr --namespace k8s.io tasks delete --force kube-apiserver");
        const pod = parse(await master.shell(`cat ${manifest}`));
        const [{ image, command }] = pod.spec.containers;
        command.push(...furtherArguments);
        await master.shell(`cat >${manifest}`, stringify(pod));
        await (isReal
            ? master.importImages(`bundle@${older}`)
            : master.shell(`ctr --namespace k8s.io images tag ${image} ${image.replace(/:v.*/, `:v${older}`)}`));
        const listener = 'net.createServer(() => fs.appendFileSync("calls", "call")).listen(9443, "127.0.0.1")';
        await master.shell(`touch calls; ${process.execPath} --eval '${listener}' &>/dev/null &`);
        await master.shell(
            `for lease in $(${inMember} lease list | tail -n +2); do ${inMember} lease revoke $lease; done`,
        );
        unchanged = await stateOfHost();
    });
    beforeEach(() => master.write("before-older", ""));
    afterEach("leaves nothing, and calls no webhook", async () => assert.equal(await stateOfHost(), unchanged));
    after(() => master?.remove());

    it("names the objects and fields of users that would be lost, as a list for upgrade.acceptLoss", async () => {
        loseFieldsAndConfigMap();
        const { status, stderr } = await rehearse(["configmaps/default/not-lost"]);
        assert.equal(status, 1, stderr);
        const names = [
            ...ofUser,
            "configmaps/default/number-99", // on the second page
            "widgets.example.com/default/new:spec.added",
            "widgets.example.com/default/new:spec.parts.added",
        ].sort();
        assert.ok(
            stderr.includes(`Kubernetes ${older} would lose what users have written: ${names.join(", ")}\n`),
            stderr,
        );
        assert.deepEqual(parse(stderr.match(/upgrade\.acceptLoss: (\[.*\])/)?.[1] ?? ""), names);
    });

    it("only counts accepted losses, and what Kubernetes has written", async () => {
        const { status, stdout, stderr } = await rehearse(ofUser);
        assert.deepEqual([status, stdout], [0, ""], stderr);
        assert.match(stderr, /has compared \d+ objects .*: 6 in upgrade.acceptLoss, and [1-9]\d* that are status/);
        const stored = `grep -rlE '${password}|${btoa(password)}' /var/log /run/kubeadm-ha /var/lib/kubeadm-ha || true`;
        assert.equal(await master.shell(stored), "");
    });

    it("names an object that the older version cannot read, also if its loss is accepted", async () => {
        const unknown = '{"apiVersion": "batch/v9", "kind": "CronJob"}';
        master.write("before-older", `${inCopy} put /registry/cronjobs/default/second '${unknown}' >/dev/null`);
        const { status, stderr } = await rehearse([...ofUser, "cronjobs.batch/default/second"]);
        assert.equal(status, 1, stderr);
        assert.match(stderr, /failed: Kubernetes 1\.36\.3 cannot read cronjobs\.batch\/default\/second\n/);
    });

    it("says why the older version does not start", async () => {
        master.write("before-older", 'set -- "$@" --feature-gates=OnlyInNewer=true');
        const { status, stderr } = await rehearse(ofUser);
        assert.equal(status, 1, stderr);
        assert.match(stderr, /Kubernetes 1\.36\.3 does not start with .*unrecognized feature gate: OnlyInNewer/);
    });

    it("ends its containers if it is killed", async () => {
        const running = rehearse([]);
        await master.until("ctr --namespace k8s.io tasks list | grep 'test-api-server.*RUNNING'");
        await master.shell(`
            holder=$(sed 's/.*process \\([0-9]*\\).*/\\1/' /run/kubeadm-ha-locks/step.holder)
            kill -KILL -- -$(ps --ppid $holder -o pid=,comm= | awk '$2 == "timeout" { print $1 }') $holder
            flock --timeout 90 /run/kubeadm-ha-locks/step true`);
        assert.doesNotMatch((await running).stderr, /would lose/);
    });

    it("refuses if memory is short, and removes what a reboot has left", async () => {
        await master.shell(`
            mkdir -p /var/lib/kubeadm-ha/snapshots/test-restore/data
            ctr --namespace k8s.io containers create $(sed -n 's/^ *image: //p' ${manifest}) kubeadm-ha-test-api-server
            echo 'MemAvailable:     409600 kB' >meminfo
            mount --bind meminfo /proc/meminfo`);
        const { stderr } = await rehearse([]).finally(() => master.shell("umount /proc/meminfo"));
        assert.match(stderr, /failed: there is not enough memory .*: 512 MiB are needed, 400 are available/);
    });

    it("refuses if the disk is short", async () => {
        await master.shell("mount -t tmpfs -o size=300m tmpfs /var/lib/kubeadm-ha/snapshots");
        const { stderr } = await rehearse([]).finally(() => master.shell("umount /var/lib/kubeadm-ha/snapshots"));
        assert.match(stderr, /failed: there is no room .* in \/var\/lib\/kubeadm-ha\/snapshots: \d+ MiB are needed/);
    });

    it("does nothing on a master that has gone back", async () => {
        const version = (await master.shell("kubeadm version --output short")).trim().slice(1);
        const { status, stderr } = await rehearse([], version);
        assert.deepEqual([status, /nothing to rehearse/.test(stderr)], [0, true], stderr);
    });

    function rehearse(accepted: string[], version = older): Promise<ShellRun> {
        const input = stepInput(undefined, [listFile("accepted-losses", accepted)]);
        return master.run(`scripts/step rehearse-rollback ${version}`, input);
    }

    /** An older version ignores the fields that it does not know, and keeps the entries of their managers. */
    function loseFieldsAndConfigMap(): void {
        const key = "/registry/example.com/widgets/default/new";
        const value = `$(${inCopy} get ${key} --print-value-only | sed -E 's/"(added|ofController|ofStatus)":(\\{[^}]*\\}|1),//g')`;
        master.write(
            "before-older",
            `${inCopy} put ${key} "${value}"; ${inCopy} del /registry/configmaps/default/number-99`,
        );
    }

    async function initialize(): Promise<void> {
        await master.shell(
            `sed "s/VERSION/$(kubeadm version --output short)/" >kubeadm.yaml
            for phase in 'certs all' 'kubeconfig super-admin' 'etcd local' 'control-plane apiserver'; do kubeadm init phase $phase --config kubeadm.yaml; done
            mkdir -p /etc/kubeadm-ha /var/lib/kubeadm-ha/snapshots
            printf "NODE_NAME='m1'\\nROLE='master'\\nETCD='stacked'\\n" >/etc/kubeadm-ha/host.conf`,
            configuration,
        );
        for (const [name, content] of Object.entries(files)) {
            await master.shell(`cat >/etc/kubernetes/pki/${name}`, content);
        }
        await master.startStaticPod("etcd");
        // The gate has been switched off again since an object has got its field.
        await master.shell(`sed -i '/- kube-apiserver$/a\\    - --feature-gates=EmptyDirVolumeMode=true' ${manifest}`);
        await master.startStaticPod("kube-apiserver");
        await master.shell(`sed -i /EmptyDirVolumeMode/d ${manifest}`);
        await master.until(`${kubectl} get --raw /readyz && ${kubectl} get namespace default`);
    }

    async function writeObjects(): Promise<void> {
        const apply = (items: object[], manager = "user"): Promise<string> =>
            master.shell(
                `${kubectl} apply --server-side --validate=false --field-manager ${manager} --filename -`,
                JSON.stringify({ apiVersion: "v1", kind: "List", items }),
            );
        const trustBundle = await master.shell("cat /etc/kubernetes/pki/ca.crt");
        const bundle = (name: string): object => ({
            apiVersion: "certificates.k8s.io/v1",
            kind: "ClusterTrustBundle",
            metadata: { name },
            spec: { trustBundle },
        });
        const configMaps = Array.from({ length: 260 }, (_, index) => ({
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: `number-${index}` },
            data: { "like.json": '{\n  "items": [\n' },
        }));
        const node = { apiVersion: "v1", kind: "Node", metadata: { name: "m1", labels: { rack: "1" } } };
        const csiNode = { ...node, apiVersion: "storage.k8s.io/v1", kind: "CSINode", spec: { drivers: [] } };
        await apply([definition, bundle("of-user"), node, csiNode, ...configMaps]);
        await master.shell(`
            ${kubectl} create secret generic login --from-literal password=${password}
            for name in first second; do ${kubectl} create cronjob $name --image none --schedule @daily; done
            ${kubectl} create deployment web --image none --port 80
            ${kubectl} patch deployment web --patch '{"spec": {"template": {"spec": {"volumes": [{"name": "a", "emptyDir": {"mode": 448}}, {"name": "b", "projected": {"sources": [{"clusterTrustBundle": {"name": "of-user", "path": "ca"}}]}}]}}}}'
            ${kubectl} expose deployment web
            ${kubectl} autoscale deployment web --max 2
            ${kubectl} create serviceaccount default
            ${kubectl} run pod --image none
            ${kubectl} create job job --image none
            ${kubectl} wait --for condition=Established crd widgets.example.com`);
        const spec = { added: { inner: 1 }, parts: [{ added: 1, name: "one" }], size: 1 };
        await apply([widget("old"), { ...widget("new"), spec, status: { ofStatus: 1, phase: "ready" } }]);
        await apply(
            [bundle("of-kubernetes"), { ...widget("new"), spec: { ofController: 1 } }],
            "kube-controller-manager",
        );
        const metric = { metric: { name: "queue" }, target: { type: "Value", value: "1" } };
        await apply([
            {
                apiVersion: "autoscaling/v2",
                kind: "HorizontalPodAutoscaler",
                metadata: { name: "to-zero", namespace: "default" },
                spec: {
                    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
                    minReplicas: 0,
                    maxReplicas: 2,
                    metrics: [{ type: "External", external: metric }],
                },
            },
        ]);
        const labels = { app: "plain" };
        const template = { metadata: { labels }, spec: { containers: [{ name: "it", image: "none" }] } };
        const plain = { metadata: { name: "plain" }, spec: { selector: { matchLabels: labels }, template } };
        // Without server-side apply, the defaults count as the user's.
        await master.shell(
            `${kubectl} create --validate=false --filename -`,
            JSON.stringify({ apiVersion: "apps/v1", kind: "StatefulSet", ...plain }),
        );
        await writeJobsAndPods(apply);
        await apply(withoutServers);
    }

    /** Only those named "gated" are losses. */
    async function writeJobsAndPods(apply: (items: object[]) => Promise<string>): Promise<void> {
        const volumes = [{ name: "a", emptyDir: { mode: 448 } }];
        const spec = { restartPolicy: "Never", containers: [{ name: "it", image: "none" }], volumes };
        await apply(
            ["gated", "ended"].flatMap((name) => [
                { apiVersion: "v1", kind: "Pod", metadata: { name }, spec },
                { apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec: { template: { spec } } },
            ]),
        );
        const time = "2027-01-01T00:00:00Z";
        const conditions = ["FailureTarget", "Failed"].map((type) => ({ type, status: "True" }));
        await master.shell(`
            ${kubectl} patch pod ended --subresource status --patch '{"status": {"phase": "Succeeded"}}'
            ${kubectl} patch job ended --subresource status --patch '${JSON.stringify({ status: { startTime: time, conditions } })}'
            ${kubectl} run debugged --image none
            ${kubectl} debug debugged --image none --profile general`);
    }

    /** Containers, files, the revision of the master's etcd, and the calls of webhooks. */
    function stateOfHost(): Promise<string> {
        return master.shell(`
            ctr --namespace k8s.io containers list --quiet
            find /etc/kubernetes /var/lib/kubeadm-ha/snapshots -type f -exec sha256sum {} +
            ls -A /var/lib/etcd /var/lib/kubeadm-ha/snapshots
            ${inMember} get none --write-out fields | grep Revision
            cat calls`);
    }
});
