import { strict as assert } from "node:assert";
import { S3Server } from "../../lab/s3Server";
import { Writer } from "../support/clients/writer";
import { addEncryptionAndAudit, handMadeFiles, handMadeKey } from "../support/editedManifests";
import { initFrom } from "../support/lab/adoption";
import { HandMadeCluster } from "../support/lab/handMade";
import { cluster, describePart } from "../support/lab/parts";

describePart(
    "a master with hand-made encryption becomes a managed cluster",
    { hosts: ["m1", "m2", "m3", "w1"], creates: true },
    () => {
        const on = async (host, command) => (await cluster.lab.ssh(host, command)).stdout.trim();
        const keyOfSecret = async () =>
            /k8s:enc:\w+:v1:[\w-]+/.exec(
                await cluster.etcdctl(cluster.masters[0], "get /registry/secrets/default/old"),
            )?.[0];
        let handMade: HandMadeCluster;
        let snapshot: string;

        before(async () => {
            handMade = new HandMadeCluster(cluster, "m1");
            await handMade.make({ workers: ["w1"] });
            await handMade.edit("kube-apiserver", addEncryptionAndAudit, handMadeFiles);
            await handMade.kubectl("create secret generic old --from-literal=word=kept");
        });

        it("refuses new masters if the stack lacks the settings, and changes nothing", async () => {
            const before = cluster.settings;
            // The destroy runs the program, so the stack file keeps these until then.
            cluster.change({ ...cluster.hostsWith({ m1: { adopt: true } }), network: { cni: "none" }, protect: false });
            cluster.upFails(
                {},
                /m1: kube-apiserver: the argument --encryption-provider-config, with the text of \/etc\/kubernetes\/enc\/enc.yaml/,
                /m1: kube-apiserver: the volume \/var\/log\/kubernetes\/audit /,
            );
            assert.equal(await on("m1", "ls -d /etc/kubeadm-ha /usr/local/lib/kubeadm-ha; true"), "");
            cluster.stack.destroyOrThrow();
            cluster.change({ protect: undefined, ...before });
        });

        it("gets them from 'init --from', with its files as secrets", () => {
            const output = initFrom({ "load-balancer": ["lb"], master: ["m2", "m3"] });
            assert.doesNotMatch(output, /is not in the stack file|is not as kubeadm writes it/);
            assert.deepEqual(Object.values(cluster.settings.kubeadm.files).flatMap(Object.keys), ["secure", "secure"]);
            assert.ok(!JSON.stringify([cluster.settings, output]).includes(handMadeKey));
        });

        it("grows to three masters, of which each reads the old Secret", async () => {
            const kubeconfig = await handMade.kubeconfigFile("through-endpoint", `${cluster.addressOf("lb")}:6443`);
            let writer: Promise<Writer>;
            const { status, output } = await cluster.stack.upWatched((said) => {
                writer ??= said.includes("the cluster is adopted") ? Writer.start(kubeconfig) : undefined;
            });
            const report = await (await writer)?.stop();
            assert.equal(status, 0, output);
            assert.deepEqual([report.failures, report.violations], [[], []]);
            assert.ok(!(output + cluster.stack.export()).includes(handMadeKey));
            await keepsItsSettings();
            await cluster.isSettled();
        });

        it("does not become managed while a worker would lose a setting", async () => {
            await on("w1", "echo 'maxPods: 97' >>/var/lib/kubelet/config.yaml");
            cluster.upFails(
                { adoption: "managed" },
                /No host was changed.*\n *- w1: kubeadm.kubeletConfiguration.maxPods: 97\n *Add each/,
            );
        });

        it("becomes managed, takes a new argument, and renews its first certificates", async () => {
            const serial = () => on("m1", "openssl x509 -noout -serial -in /etc/kubernetes/pki/front-proxy-client.crt");
            const before = await serial();
            const apiServer = { extraArgs: [{ name: "event-ttl", value: "2h" }] };
            cluster.change(
                cluster.kubeadmWith({ kubeletConfiguration: { maxPods: 97 }, clusterConfiguration: { apiServer } }),
            );
            await cluster.underWrites(() => cluster.upWithHosts({ m1: {} }, { adoption: "managed" }));
            assert.notEqual(await serial(), before);
            for (const master of cluster.masters) {
                assert.match(
                    await on(master, "pgrep -a kube-apiserver; cat /var/lib/kubelet/config.yaml"),
                    /--event-ttl=2h.*maxPods: 97/s,
                );
            }
            await keepsItsSettings();
            await cluster.isSettled();
        });

        for (const pki of [{ rotate: "trust" }, { rotate: "sign" }, { generation: 2 }] as const) {
            it(`rotates its CAs: ${JSON.stringify(pki)}`, async () => {
                const before = await on("w1", "cat /etc/kubernetes/pki/ca.crt");
                await cluster.underWrites(() => cluster.up({ pki }));
                assert.notEqual(await on("w1", "cat /etc/kubernetes/pki/ca.crt"), before);
                await keepsItsSettings();
            });
        }

        it("moves from the hand-made key to the setting 'encryption'", async () => {
            await cluster.lab.up(["lb2"]);
            const server = await S3Server.start(cluster.lab, "lb2");
            cluster.secrets.s3SecretAccessKey = server.secretAccessKey;
            const {
                files,
                clusterConfiguration: { apiServer },
            } = cluster.settings.kubeadm;
            delete files["enc.yaml"];
            apiServer.extraArgs = apiServer.extraArgs.filter(({ name }) => name !== "encryption-provider-config");
            await cluster.underWrites(() =>
                cluster.up({ encryption: { generation: 0, rotate: "read" }, snapshots: { s3: server.settings } }),
            );
            assert.equal(await keyOfSecret(), "k8s:enc:aescbc:v1:key1");
            snapshot = cluster.stack.takeSnapshot();
            await cluster.underWrites(() => cluster.up({ encryption: {} }));
            assert.match(await keyOfSecret(), /secretbox:v1:key1-/);
        });

        it("returns from the loss of all masters, with a snapshot that needs the hand-made key", async () => {
            const uid = cluster.uid();
            await cluster.lose("m1", "m2", "m3");
            cluster.recover("--all-lost", "--snapshot", snapshot);
            await cluster.keepOnly(["m4", "w1"]);
            cluster.up();
            assert.equal(cluster.uid(), uid);
            await keepsItsSettings();
            await cluster.isSettled();
        });

        async function keepsItsSettings(): Promise<void> {
            for (const master of cluster.masters) {
                const server = `--server=https://${cluster.addressOf(master)}:6443`;
                assert.equal(atob(cluster.kubectl(server, "get", "secret/old", "-o=jsonpath={.data.word}")), "kept");
                assert.match(await on(master, "tail -n 20 /var/log/kubernetes/audit/audit.log"), /secrets\/old/);
            }
        }
    },
);
