import { strict as assert } from "node:assert";
import { type ChildProcess, spawn } from "node:child_process";
import { projectFolder } from "../../toolchain/projectState";
import { useMachines } from "../support/engine/machines";
import { deployment } from "../support/lab/deployment";
import { cluster, describePart } from "../support/lab/parts";
import { freePort, portAnswers } from "../support/port";

const needsSsd = deployment("ssd", {
    container: { name: "idle", imagePullPolicy: "Never", command: ["sleep", "infinity"] },
    pod: { nodeSelector: { disk: "ssd" }, terminationGracePeriodSeconds: 1 },
});

describePart("machines that come and go", { hosts: ["m1", "m2", "w1", "w2"], creates: true }, () => {
    let changeMachines: ReturnType<typeof useMachines>;
    let tunnel: ChildProcess;
    after(() => tunnel?.kill());

    it("become a cluster without configured host keys, which Pulumi reaches through 'ssh -D'", async () => {
        const { name, folder } = cluster.lab;
        const lab = (verb) => `(cd ${projectFolder} && KUBEADM_HA_LAB=${name} npm run -s lab -- ${verb} $NAME >&2)`;
        const wipe = `${lab("crash")} && rm -r ${folder}/hosts/$NAME`;
        changeMachines = useMachines(cluster.stack, {
            create: lab("up"),
            update: `${wipe} && ${lab("up")}`,
            delete: wipe,
        });
        changeMachines({}, { withInstance: true });
        const port = await freePort("127.0.0.1");
        tunnel = spawn("ssh", ["-F", `${folder}/ssh_config`, "-N", "-D", `127.0.0.1:${port}`, "lb"], {
            stdio: "ignore",
        });
        await portAnswers(port, "127.0.0.1", () => "ssh -D has failed");
        cluster.upWithHosts(
            { w2: { labels: { disk: "ssd" }, providerId: "lab://w2" } },
            {
                ssh: { ...cluster.settings.ssh, knownHosts: undefined, hostKeys: "firstUse" },
                // Only the far end of the tunnel listens there, and no certificate has the address.
                clientAccess: { endpoint: "127.0.0.9:6443", proxyUrl: `socks5://127.0.0.1:${port}` },
            },
        );
        await cluster.hasItsHosts();
        cluster.up({ clientAccess: undefined });
    });

    it("set a worker and the load balancer up again after a new image", async () => {
        changeMachines({ w2: "b", lb: "b" });
        cluster.up({ allowLossOf: ["lb", "w2"] });
        await cluster.isSettled();
        assert.equal(
            cluster.kubectl("get", "node/w2", "-o=jsonpath={.metadata.labels.disk} {.spec.providerID}"),
            "ssd lab://w2",
        );
    });

    it("replace all nodes without a failed request, once a volume's loss is allowed and all pods fit", async () => {
        await cluster.application.deploy();
        cluster.change(cluster.hostsWith({ m1: null, m2: null, w1: null, w2: null, m3: {}, m4: {}, w3: {}, w4: {} }));
        await cluster.underClients(() =>
            cluster.upFails({}, /With w1, the cluster loses the local volume store of the claim default\/data-store-0/),
        );
        cluster.application.isIntact();
        cluster.apply(needsSsd);
        cluster.kubectl("rollout", "status", "deployment/ssd", "--timeout=120s");
        const stops = () => cluster.upFails({ allowLossOf: ["w1"] }, /No node has left. Without w2, .* default\/ssd/);
        await cluster.application.serves(stops, "w3");
        cluster.application.isIntact();
        cluster.kubectl("rollout", "status", "deployment/ssd", "--timeout=120s");
        cluster.kubectl("label", "node/w4", "disk=ssd");
        await cluster.underWrites(() => cluster.application.serves(() => cluster.up({ allowLossOf: ["w1"] }), "w3"));
        await cluster.isSettled();
        assert.deepEqual(cluster.hostsOn().sort(), ["lb", "m3", "m4", "w3", "w4"]);
        assert.match((await cluster.lab.ssh("m3", "ls /var/lib/kubeadm-ha/snapshots")).stdout, /\d{4}-\d\d-\d\dT/);
    });

    it("fail without 'instance' if a node is gone, with advice that works", async () => {
        changeMachines({ w4: "b" }, { withInstance: false });
        cluster.upFails({}, /w4 has lost its node.*set lost: true on w4/);
        cluster.noticesLossOf("w4");
        cluster.upWithHosts({ w4: { lost: true } });
        cluster.upWithHosts({ w4: {} });
        await cluster.hasItsHosts();
        changeMachines({ lb: "c", m3: "b", m4: "b" });
        cluster.upFails({}, /m[34] has lost its node.*docs\/emergencies.md#a-lost-quorum/);
    });
});
