import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { caFiles, StepIdentities } from "../../../components/pki/stepIdentities";
import { resolved } from "../../../components/pulumi/resolved";
import { planCluster } from "../../../config/clusterPlan";
import { smallCluster } from "../../support/configs/examples";

const minute = 60_000;

/** Returns for how many minutes a step's identity is valid. The tls provider's clock runs for whole hours. */
async function validMinutes(certificateValidityPeriod: string, hoursOfClock: number): Promise<number> {
    const request = "req -x509 -nodes -days 3650 -subj /CN=kubernetes -newkey ec -pkeyopt ec_paramgen_curve:P-256";
    const both = execFileSync("openssl", [...request.split(" "), "-keyout", "-"], { encoding: "utf8", stdio: "pipe" });
    const [privateKey, certificate] = both.split(/(?=-----BEGIN)/).map((pem) => pulumi.output(pem));
    const begin = Math.floor(Date.now() / minute) * minute;
    const identities = new StepIdentities({
        plan: planCluster(smallCluster({ kubeadm: { clusterConfiguration: { certificateValidityPeriod } } })),
        ca: { certificate, privateKey, trusted: certificate },
        until: pulumi.output(new Date(begin + hoursOfClock * 60 * minute).toISOString()),
    });
    const [{ content }] = await resolved(identities.administratorFiles(caFiles.node));
    const issued = Buffer.from(parse(content).users[0].user["client-certificate-data"], "base64");
    return (new X509Certificate(issued).validToDate.getTime() - begin) / minute;
}

describe("the identity of a step", () => {
    it("expires with the masters' certificates", async () => {
        assert.equal(await validMinutes("8760h", 8760), 8760 * 60);
    });

    it("does so also if they are not valid for whole hours", async () => {
        assert.equal(await validMinutes("10m", 0), 10);
        assert.equal(await validMinutes("1h30m", 1), 90);
    });
});
