import { strict as assert } from "node:assert";
import { withServingCertificates } from "../support/configs/servingCertificates";
import { assertTrust, startBystander, token } from "../support/lab/bystander";
import { withExternalEtcd } from "../support/lab/externalEtcd";
import { cluster, describePart } from "../support/lab/parts";

describePart(
    "rotation of the CAs with external etcd",
    withExternalEtcd(["m2", "m3", "w1"], withServingCertificates),
    () => {
        let oldToken: string;

        it("completes phase 'trust' without failed requests", () => {
            oldToken = startBystander(cluster);
            return phase({ rotate: "trust" });
        });

        it("completes phase 'sign' while a member joins, without failed requests", async () => {
            await cluster.add("e4");
            assert.doesNotMatch(await phase({ rotate: "sign" }), /was lost/);
        });

        it("renews pod tokens before it removes the key that signed them", async () => {
            await keepTokenUntilKubeletRestarts(oldToken);
            assert.equal(token(cluster), oldToken);
            await phase({ generation: 2 });
            assert.notEqual(token(cluster), oldToken);
            const { stdout } = await cluster.lab.ssh("w1", "cat /var/log/kubeadm-ha/prepare.log");
            assert.match(stdout, /has pods with tokens of the previous key/);
        });

        it("ends with a snapshot that can be restored", () => {
            const { status, output } = cluster.stack.testRestore();
            assert.equal(status, 0, output);
        });

        it("leaves clean hosts when the cluster is destroyed", () => {
            cluster.destroy();
            return cluster.areClean([...cluster.masters, ...cluster.members]);
        });

        /**
         * Simulates a kubelet that has cached a token from an API server that still used the old key. At each sync of the
         * pod, kubelet corrects the link's target, but not a file in place of the link (pkg/volume/util/atomic_writer.go).
         */
        async function keepTokenUntilKubeletRestarts(cached) {
            const uid = cluster.kubectl("get", "pod", "bystander", "--output=jsonpath={.metadata.uid}");
            const commands = [
                `cd /var/lib/kubelet/pods/${uid}/volumes/kubernetes.io~projected/*`,
                "cat >token.new",
                "mv token.new token",
                "kubelet=$(systemctl show --property MainPID --value kubelet)",
                'systemd-run --same-dir sh -c "tail --pid $kubelet --follow /dev/null; ln -sf ..data/token token"',
            ];
            await cluster.lab.ssh("w1", commands.join(" && "), { stdin: cached });
        }

        async function phase(pki): Promise<string> {
            let output: string;
            await cluster.underWrites(async () => {
                output = cluster.up({ pki });
                await cluster.isSettled();
                await assertTrust(cluster, cluster.masters, cluster.workers);
            });
            return output;
        }
    },
);
