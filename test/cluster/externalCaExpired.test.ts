import { join } from "node:path";
import { LabCluster } from "../support/lab/labCluster";
import { UserCas } from "../support/pki/userCas";

/** Long enough to create a cluster, and short enough to wait for. */
const validityMinutes = 4;

describe("expired certificates of user-provided CAs @long", function () {
    this.timeout(1_800_000);
    this.bail(true);

    const masters = ["m1", "m2"];
    let cluster: LabCluster;

    before(async () => {
        cluster = new LabCluster("ext-old");
        const cas = new UserCas(join(cluster.stack.folder, "cas"));
        cas.signFor(validityMinutes);
        await cluster.lab.up(["lb", ...masters, "w1"]);
        const { kubeadm, ...config } = cluster.config(masters, ["w1"], {
            pki: { external: cas.config },
            certificates: { renewBeforeDays: 0 },
        });
        const clusterConfiguration = { certificateValidityPeriod: `${validityMinutes}m` };
        cluster.stack.configure({ cluster: { ...config, kubeadm: { ...kubeadm, clusterConfiguration } } });
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, ["w1"]);
    });
    after(() => cluster?.remove());

    it("repairs a cluster whose certificates expired while all hosts were off", async () => {
        await cluster.loseAllPower(validityMinutes * 60 + 20);
        cluster.stack.upOrThrow();
        await cluster.consistsOf(masters, ["w1"]);
    });
});
