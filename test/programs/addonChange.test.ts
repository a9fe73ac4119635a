import { strict as assert } from "node:assert";
import { execFile } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { kubectlPath } from "../../toolchain/locate";
import { DaemonSetKubelets } from "../support/daemonSetKubelets";
import { HostFolder } from "../support/hostFolder";
import { LoopbackControlPlane } from "../support/loopbackControlPlane";

describe("a change of an add-on, with a real API server and DaemonSet controller @long", function () {
    this.timeout(300_000);
    this.bail(true);

    let host: HostFolder;
    let plane: LoopbackControlPlane;
    let kubelets: DaemonSetKubelets;

    /** As Pulumi does for the objects of early versions, it does not take fields from other managers. */
    const apply = (setting: string, args: string[] = []): Promise<string> => {
        const labels = { app: "agent" };
        const spec = {
            tolerations: [{ operator: "Exists" }],
            containers: [{ name: "agent", image: "agent", args }],
            volumes: [{ name: "it", configMap: { name: "settings" } }],
        };
        const items = [
            { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { [setting]: "yes" } },
            {
                apiVersion: "apps/v1",
                kind: "DaemonSet",
                metadata: { name: "agent" },
                spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
            },
        ];
        host.write("objects.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
        return plane.kubectl(
            `apply -n net --server-side --field-manager pulumi --validate=false -f ${host.path}/objects.json`,
        );
    };

    /** Returns why it has failed. Time passes faster. */
    const run = async (script: string): Promise<string> => {
        const start = `set -euo pipefail; . "$STEP_LIB/control-plane/addon-change.sh"
            sleep() { command sleep 0.2; SECONDS=$((SECONDS + 3)); }`;
        const env = {
            ...host.environment,
            HOME: host.path,
            ENDPOINT: "here",
            PATH: `${dirname(kubectlPath())}:${process.env.PATH}`,
        };
        return promisify(execFile)("bash", ["-c", `${start}\n${script}`], { env }).then(
            () => "",
            ({ stderr }) =>
                (host.has("run/kubeadm-ha/reason-test") ? host.read("run/kubeadm-ha/reason-test") : stderr) +
                host.read("log"),
        );
    };
    const begin = async () =>
        assert.equal(await run("begin_addon_change it net/configmap/settings net/daemonset/agent net/release/it"), "");
    const end = () => run("end_addon_change it advice");

    const objects = async () => [
        await plane.kubectl("get -n net configmap/settings daemonset/agent -o jsonpath={.items[*]['data','spec']}"),
        await plane.kubectl(
            "get -n net daemonset/agent -o jsonpath={.metadata.managedFields[*].manager}{..rollout-held}",
        ),
        await plane.kubectl("get secrets -A -o name"),
    ];
    const podOn = (node: string) => plane.kubectl(`get pods -n net --field-selector spec.nodeName=${node} -o name`);
    const helmRevision = async (name: string) => {
        await plane.kubectl(`create secret generic -n net ${name}`);
        await plane.kubectl(`label secret -n net ${name} owner=helm name=it`);
    };

    before(async () => {
        host = new HostFolder();
        plane = new LoopbackControlPlane(host.path);
        await plane.start(["daemonset"]);
        copyFileSync(plane.kubeconfig, join(host.path, "run/kubeadm-ha/admin.conf"));
        const { clusters, users } = JSON.parse(readFileSync(plane.kubeconfig, "utf8"));
        kubelets = new DaemonSetKubelets({
            url: clusters[0].cluster.server,
            ca: host.read("crt"),
            token: users[0].user.token,
        });
        await plane.kubectl("create namespace net");
        await kubelets.start(["a", "b", "c", "d"]);
        await apply("good");
        await helmRevision("v1");
        await plane.until("get -n net daemonset/agent -o jsonpath={.status.numberReady}", /^4$/);
        await kubelets.switchOff("a");
        host.write("run/kubeadm-ha/paused-nodes", "d\n");
    });
    after(async () => {
        await kubelets?.stop();
        await plane?.stop();
        host.remove();
    });

    it("stops at the first node and is taken back, also after an interruption", async () => {
        const [before, untouched] = [await objects(), await podOn("c")];
        await begin();
        await apply("other", ["bad"]);
        await helmRevision("v2");
        await begin();
        assert.match(
            await end(),
            /^agent does not survive the change: its pod crashes on b; the change is taken back\nadvice\n/,
        );
        assert.deepEqual([...kubelets.crashedOn], ["b"]);
        assert.deepEqual([await objects(), await podOn("c")], [before, untouched]);
        await plane.until("get -n net daemonset/agent -o jsonpath={.status.numberReady}", /^4$/);
    });

    it("fails for a mistake in a ConfigMap, which running pods do not read", async () => {
        await begin();
        await apply("bad");
        assert.match(
            await end(),
            /^agent does not survive the change: its pod crashes on b; the change is taken back\n/,
        );
    });

    it("restarts nothing if the setting is reverted", async () => {
        const pods = await plane.kubectl("get pods -n net -o name");
        await begin();
        await apply("good");
        assert.equal(await end(), "");
        assert.equal(await plane.kubectl("get pods -n net -o name"), pods);
    });

    it("reaches all nodes if it is good, beside one that is off and a paused one", async () => {
        const pods = () => Promise.all(["b", "c", "d"].map(podOn));
        const before = await pods();
        await begin();
        await apply("better");
        assert.equal(await end(), "");
        assert.deepEqual(
            (await pods()).map((pod, index) => pod === before[index]),
            [false, false, true],
        );
        const [texts, , secrets] = await objects();
        assert.match(texts, /^\{"better":"yes"\} .*"type":"RollingUpdate"/);
        assert.equal(secrets, "secret/v1\n");
    });

    it("is taken back in a rollback if its pods crash, but not if they only do not start", async () => {
        const endInRollback = () => run("may_stall=yes; end_addon_change it advice");
        await begin();
        await apply("bad");
        assert.match(await endInRollback(), /its pod crashes on b; the change is taken back/);

        kubelets.isStalled = true;
        await begin();
        await apply("older");
        assert.equal(await endInRollback(), "");
        assert.match((await objects())[0], /^\{"older":"yes"\} .*"type":"RollingUpdate"/);

        await begin();
        await apply("oldest");
        assert.equal(await run("may_stall=yes; is_observed() { false; }; end_addon_change it advice"), "");
    });
});
