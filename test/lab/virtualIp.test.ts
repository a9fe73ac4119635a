import { strict as assert } from "node:assert";
import { revealed } from "../../components/pulumi/markedSecrets";
import { Lab } from "../../lab/lab";
import { hostKey, pairCluster } from "../support/configs/examples";
import { type Registered, register } from "../support/engine/register";

/** The keepalived of Debian 12, which the clusters have, ends halfway through the test of its configuration. */
describe("a virtual IP address on Debian 13 @long", function () {
    this.timeout(180_000);
    this.bail(true);

    const lab = Lab.open("keepalived");
    const at = (last: number) => lab.host("lb").address.replace(/\d+$/, `${last}`);
    let resources: Registered[];

    before(async () => {
        await lab.up(["lb"], undefined, 13);
        const config = pairCluster({
            loadBalancers: [{ name: "lb", host: lab.host("lb").address, hostKey }],
            virtualIp: { address: at(100), routerId: 7 },
            masters: [{ name: "m1", host: at(11), hostKey }],
            workers: [],
        });
        resources = await register(["ours", config]);
    });
    after(() => lab.down());

    it("works with a single load balancer", async () => {
        await create("install-load-balancer");
        await create("first-back-end");
        assert.match(await create("virtual-ip"), /has the virtual IP address/);
    });

    it("works after a second one has come", async () => {
        await lab.ssh("lb", `/usr/local/lib/kubeadm-ha/step add-peer ${at(9)} </dev/null`);
        await create("virtual-ip");
        await lab.ssh("lb", `until ip -o address show to ${at(100)} | grep -q .; do sleep 0.2; done`);
    });

    it("is refused if keepalived finds a mistake", async () => {
        const misspelled = (stdin: string) => stdin.replace("nopreempt", "nopreampt");
        await assert.rejects(create("virtual-ip", misspelled), /keepalived does not accept.*nopreampt/);
    });

    /** Runs a step with the command and the input of its resource. Returns its messages. */
    async function create(step: string, edit = (stdin: string) => stdin): Promise<string> {
        const { create, stdin } = resources
            .map(({ inputs }) => revealed(inputs) as Registered["inputs"])
            .find((inputs) => inputs.create?.includes(`kubeadm-ha/step ${step}`));
        const { status, stderr } = await lab.ssh("lb", create, { stdin: edit(stdin), check: false });
        assert.equal(status, 0, stderr);
        return stderr;
    }
});
