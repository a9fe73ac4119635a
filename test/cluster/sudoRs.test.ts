import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pieceFolder } from "../../toolchain/locate";
import { UserCluster } from "../support/lab/userCluster";

/** On m1, sudo-rs asks for a password. On w1, it does not. */
describe("hosts with sudo-rs @long", function () {
    this.timeout(900_000);
    this.bail(true);

    const password = `open 'sesame' $x`;
    let cluster: UserCluster;

    before(async () => {
        cluster = new UserCluster("sudo-rs");
        await cluster.lab.up(["m1", "w1"], undefined, 13);
        const stdin = readFileSync(join(pieceFolder("sudo-rs"), "sudo"), "base64");
        for (const host of ["m1", "w1"]) {
            const install = "base64 -d >/usr/bin/sudo && chmod 4755 /usr/bin/sudo && sudo --version 2>&1";
            assert.match((await cluster.lab.ssh(host, install, { stdin })).stdout, /^sudo-rs /);
        }
        await cluster.init(["m1", "w1"], { protect: false });
        await cluster.lab.ssh("m1", "rm /etc/sudoers.d/lab && chpasswd", { stdin: `lab:${password}\n` });
    });
    after(() => cluster?.remove());

    function usePassword(given: string): void {
        cluster.secrets = { "sudoPasswords.m1": given };
        cluster.change({});
    }

    it("are said to allow no login if the password is missing or wrong", () => {
        assert.match(cluster.stack.status().output, /allows no login: .*interactive authentication is required/);
        usePassword("wrong");
        assert.match(cluster.stack.status().output, /allows no login: .*incorrect authentication attempts/);
    });

    it("become a cluster, with and without a password", async () => {
        usePassword(password);
        assert.doesNotMatch(cluster.up(), /could not be stored/);
        await cluster.isSettled();
        const { status, output } = cluster.stack.status();
        assert.ok(status <= 1, output);
    });

    it("are wiped by 'pulumi destroy'", async () => {
        cluster.destroy();
        await cluster.areClean(["m1", "w1"]);
    });
});
