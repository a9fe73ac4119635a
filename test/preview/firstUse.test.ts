import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { shownHostKey } from "../../components/ssh/firstContact";
import { hostKey as otherKey } from "../support/configs/examples";
import { withShortPauses } from "../support/engine/shortPauses";
import { StandInCluster } from "../support/engine/standInCluster";
import { StandInHosts } from "../support/engine/standInHosts";
import { freePort } from "../support/port";

const base64Of = (key) => key.split(" ")[1];

describe("ssh.hostKeys: firstUse @long", function () {
    this.timeout(300_000);
    this.bail(true);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("first-use");
    });
    after(() => cluster?.remove());

    it("waits for an sshd that starts late", async () => {
        const port = await freePort("0.0.0.0");
        const shown = shownHostKey({ host: "127.0.0.1", port }, 60);
        await sleep(200);
        const late = await StandInHosts.start(port);
        assert.equal(base64Of(await shown.finally(() => late.stop())), base64Of(late.hostKey));
    });

    it("reads no key in a preview, and each that is not configured once, also behind a bastion", () => {
        configure();
        assert.doesNotMatch(cluster.stack.planAsDiff(), /Trusts/);
        assert.equal(cluster.hosts.connections(), 0);
        assert.deepEqual(trustedByUp(), [`127.0.0.2:${cluster.hosts.port}`, "w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    it("refuses another key than that in the state, until the instance changes", () => {
        recordOtherKey("w1");
        assert.match(cluster.stack.status().output, /host key mismatch: 127.0.0.21/);
        assert.match(withShortPauses(cluster.stack, () => cluster.stack.up()).output, /host key mismatch/);
        configure("b");
        assert.deepEqual(trustedByUp(), ["w1"]);
    });

    it("reads the key again if the address of a host that is not set up is corrected", () => {
        const add = (host) => configure("b", [{ name: "w2", host }]);
        cluster.hosts.fail("127.0.0.99");
        add("127.0.0.99");
        assert.match(cluster.stack.up().output, /Trusts the host key of w2/);
        recordOtherKey("w2");
        assert.match(withShortPauses(cluster.stack, () => cluster.stack.up()).output, /host key mismatch/);
        add("127.0.0.22");
        assert.doesNotMatch(cluster.stack.command("check", "w2").stdout, /mismatch/);
        assert.deepEqual(trustedByUp(), ["w2"]);
    });

    function recordOtherKey(name) {
        const state = JSON.parse(cluster.stack.export());
        const { inputs, outputs } = state.deployment.resources.find(({ urn }) => urn.endsWith(`-${name}-machine`));
        inputs.input.hostKeys[name] = outputs.input.hostKeys[name] = otherKey;
        cluster.stack.import(JSON.stringify(state));
    }

    function configure(instance = "a", more = []) {
        const config = cluster.config({ runner: "command" }, ["m1"]);
        const bastion = { host: "127.0.0.2", port: cluster.hosts.port };
        const workers = [{ name: "w1", host: "127.0.0.21", instance, ssh: { bastion } }, ...more];
        cluster.configure({ ...config, workers, ssh: { ...config.ssh, hostKeys: "firstUse" } });
    }

    function trustedByUp() {
        return [...new Set(cluster.stack.upOrThrow().output.match(/(?<=Trusts the host key of )\S+/g))].sort();
    }
});
