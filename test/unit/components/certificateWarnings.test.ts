import { strict as assert } from "node:assert";
import { lastingCertificateWarnings } from "../../../components/pki/certificateWarnings";
import { planCluster } from "../../../config/clusterPlan";
import { renewalHours, validityHours } from "../../../config/validation/certificateValidity";
import { externalCa, smallCluster } from "../../support/configs/examples";

describe("expiry of masters' certificates", () => {
    it("follows kubeadm's validity period in whole hours, by default one year", () => {
        const hours = (certificateValidityPeriod?: string) =>
            validityHours({ kubeadm: { clusterConfiguration: { certificateValidityPeriod } } } as never);
        assert.equal(hours(), 8760);
        assert.equal(hours("100h"), 100);
        assert.equal(hours("1h90m"), 2);
        assert.equal(hours("59m59s"), 0);
        assert.equal(hours("1.5h1800s"), 2);
    });

    it("causes a warning if new certificates are already due for renewal", () => {
        const warned = (certificateValidityPeriod: string, renewBeforeDays: number) =>
            planCluster(
                smallCluster({
                    certificates: { renewBeforeDays },
                    kubeadm: { clusterConfiguration: { certificateValidityPeriod } },
                }),
            ).warnings;
        assert.deepEqual(warned("721h", 30), []);
        assert.deepEqual(warned("720h", 30), [
            "cluster.certificates.renewBeforeDays: every 'pulumi up' renews the masters' certificates, because they are valid for 720 hours and are renewed 30 days before they expire",
        ]);
        assert.match(warned("20m", 30)[0], /valid for 0\.33 hours/);
    });

    const now = Date.parse("2026-11-21T00:00:00Z");

    it("is left to the masters, but due from half of the validity on where only a run can sign", () => {
        const hours = (changes) => renewalHours(planCluster(smallCluster(changes)));
        assert.equal(hours({}), 30 * 24);
        assert.equal(hours({ pki: { external: externalCa } }), 4380);
        assert.equal(hours({ pki: { external: externalCa }, certificates: { renewBeforeDays: 200 } }), 4800);
        assert.equal(hours({ kubeadm: { kubeletConfiguration: { serverTLSBootstrap: true } } }), 4380);
    });

    it("causes a warning for CAs, which are not renewed automatically", () => {
        const ends = { "the CA of etcd": "2027-01-10T00:00:00Z", "the CA of Kubernetes": "2036-11-20T00:00:00Z" };
        assert.deepEqual(lastingCertificateWarnings(ends, 60, now), [
            "the CA of etcd expires at 2027-01-10T00:00:00Z (in 50 days), and is not renewed automatically: see docs/security.md#certificates",
        ]);
    });
});
