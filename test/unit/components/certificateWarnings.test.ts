import { strict as assert } from "node:assert";
import { certificateWarnings, lastingCertificateWarnings } from "../../../components/pki/certificateWarnings";
import { planCluster } from "../../../config/clusterPlan";
import { validityHours } from "../../../config/validation/certificateValidity";
import { smallCluster } from "../../support/configs/examples";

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
    const days = { renewBeforeDays: 30, warnBeforeDays: 60 };
    const warnings = (ends: Record<string, string>) => certificateWarnings(ends, days, "urn:clock", false, now);

    it("causes a warning only if it is near", () => {
        assert.deepEqual(warnings({ m1: "2027-11-20T00:00:00Z", m2: "2027-01-20T00:00:00Z", m3: "" }), []);
        assert.deepEqual(warnings({ m1: "2027-01-10T00:00:00Z" }), [
            "m1: the first of its certificates expires at 2027-01-10T00:00:00Z (in 50 days); 'pulumi up' renews them in the last 30 days before that",
        ]);
    });

    it("causes a warning with the renewal command in an adopted cluster", () => {
        assert.deepEqual(certificateWarnings({ m1: "2027-01-10T00:00:00Z" }, days, "urn:clock", true, now), [
            "m1: the first of its certificates expires at 2027-01-10T00:00:00Z (in 50 days); 'pulumi up' renews them in the last 30 days before that. Renew certificates from before the adoption with: pulumi up --replace 'urn:clock'",
        ]);
    });

    it("causes a warning for CAs, which are not renewed automatically", () => {
        const ends = { "the CA of etcd": "2027-01-10T00:00:00Z", "the CA of Kubernetes": "2036-11-20T00:00:00Z" };
        assert.deepEqual(lastingCertificateWarnings(ends, 60, now), [
            "the CA of etcd expires at 2027-01-10T00:00:00Z (in 50 days), and is not renewed automatically: see docs/security.md#certificates",
        ]);
    });

    it("causes a warning with the renewal command if it comes before the next renewal", () => {
        assert.deepEqual(warnings({ m1: "2026-12-01T00:00:00Z", m2: "2026-11-01T00:00:00Z" }), [
            "m1: the first of its certificates expires at 2026-12-01T00:00:00Z (in 10 days); renew them: pulumi up --replace 'urn:clock'",
            "m2: the first of its certificates expired at 2026-11-01T00:00:00Z; renew them: pulumi up --replace 'urn:clock'",
        ]);
    });
});
