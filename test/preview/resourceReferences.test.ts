import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { StandInCluster } from "../support/engine/standInCluster";

const program = `
const pulumi = require("@pulumi/pulumi");
const random = require("@pulumi/random");
const { KubeadmCluster } = require("kubeadm-ha");

class Application extends pulumi.ComponentResource {
    constructor(name, opts) {
        super("example:index:Application", name, {}, opts);
        this.registerOutputs({ id: new random.RandomId(name, { byteLength: 4 }, { ...opts, parent: this }) });
    }
}

module.exports = async () => {
    const cluster = await KubeadmCluster.create("prod", new pulumi.Config().requireObject("cluster"));
    new Application("shop", { dependsOn: cluster });
};`;

describe("a user's component that has a resource among its outputs", function () {
    this.timeout(300_000);

    let cluster: StandInCluster;
    before(async () => {
        cluster = await StandInCluster.start("references");
    });
    after(() => cluster?.remove());

    it("does not fail the next preview", () => {
        writeFileSync(join(cluster.stack.folder, "index.js"), program);
        cluster.configure(cluster.config({ runner: "command" }, ["m1"], []));
        cluster.stack.upOrThrow();
        assert.deepEqual(cluster.stack.plan(), []);
    });
});
