import { join } from "node:path";
import { describeExpired } from "../support/lab/expiry";
import { UserCas } from "../support/pki/userCas";

/** Long enough to create a cluster, and short enough to wait for. */
const minutes = 10;

function settings({ stack }) {
    const cas = new UserCas(join(stack.folder, "cas"));
    cas.signFor(minutes);
    return { pki: { external: cas.config } };
}

const needs = { lab: "ext-old", hosts: ["m1", "m2", "w1"], minutes, settings };

describeExpired("expired certificates of user-provided CAs", needs, (cluster) => {
    it("are replaced by 'pulumi up'", () => {
        cluster().up();
        return cluster().hasItsHosts();
    });
});
