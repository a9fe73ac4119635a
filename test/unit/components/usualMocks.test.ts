import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { waitForRPCs } from "@pulumi/pulumi/runtime/settings";
import { ExternalEtcd, FirstMaster, JoiningMaster, KubeadmCluster, LoadBalancer, Worker } from "../../../components";
import { knownAddresses } from "../../../components/cluster/lateAddresses";
import { resolved } from "../../../components/pulumi/resolved";
import { projectFolder } from "../../../toolchain/projectState";
import { externalCa, hostKey, pairCluster, smallCluster } from "../../support/configs/examples";

describe("the component in a user's program", () => {
    const masters = [{ name: "m1", host: "192.0.2.11", hostKey }];
    const etcd = { topology: "external", hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] };
    const cases = {
        "that return the inputs": [smallCluster({ masters, runner: "command", encryption: {} })],
        "with placeholders": [
            pairCluster({ masters, etcd, pki: { generation: 2 } }),
            { certPem: "CERT", privateKeyPem: "KEY" },
        ],
        "for an adopted cluster": [
            smallCluster({ masters: [{ ...masters[0], adopt: true }], network: { cni: "none" } }),
        ],
        "for own CAs and patches": [
            smallCluster({
                masters,
                pki: { external: externalCa },
                maintenance: { generation: 1 },
                upgrade: { before: "true", after: "true" },
            }),
        ],
    };
    for (const [title, [config, outputs]] of Object.entries(cases)) {
        it(`runs on mocks ${title}`, async () => {
            const names = [];
            const said = [];
            await pulumi.runtime.setMocks({
                newResource: ({ name, inputs }) => names.push(name) && { id: name, state: { ...inputs, ...outputs } },
                call: ({ inputs }) => inputs,
            });
            const { log, warn } = console;
            Object.assign(console, { log: (line) => said.push(line), warn: (line) => said.push(line) });
            try {
                const cluster = new KubeadmCluster("c", { ...config, sshPrivateKey: "KEY" });
                assert.match(await resolved(cluster.kubeconfig), /https:\/\/192\.0\.2\.100?:6443/);
                assert.equal(await resolved(cluster.kubernetesVersion), "1.37.2");
                await waitForRPCs();
            } finally {
                Object.assign(console, { log, warn });
            }
            assert.ok(names.includes("c-deletion-guard"), String(names));
            assert.doesNotMatch(said.join("\n"), /undefined|NaN/);
        });
    }

    const inOwnProcess = (script) =>
        spawnSync(process.execPath, ["--require=./package/loadTypeScript.js", "--eval", script], {
            cwd: projectFolder,
            encoding: "utf8",
        });

    it("refuses a placeholder for a certificate without mocks", () => {
        assert.match(inOwnProcess('require("./components/pki/certificateEnd").endOf("CERT")').stderr, /no start line/);
    });

    it("waits for a Promise as an address", async () => {
        const { known } = await knownAddresses(smallCluster({ loadBalancer: { host: Promise.resolve("192.0.2.7") } }));
        assert.equal(known.loadBalancer.host, "192.0.2.7");
    });

    it("says that KubeadmCluster creates the inner components", () => {
        const args = { host: "192.0.2.21", kubernetesVersion: "1.37.2" };
        for (const Component of [ExternalEtcd, FirstMaster, JoiningMaster, LoadBalancer, Worker]) {
            for (const given of [["x", args, {}], [args], []]) {
                assert.throws(
                    () => new Component(...given),
                    new RegExp(`${Component.name} cannot .*KubeadmCluster creates it`),
                );
            }
        }
    });
});
