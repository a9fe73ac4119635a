import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { ClusterPlan } from "../../config/clusterPlan";
import { renewalHours, validityHours } from "../../config/validation/certificateValidity";

/**
 * Determines when the certificates that kubeadm makes on masters are due for renewal. It is a certificate that nothing
 * uses, valid as long as theirs. Shortly before it expires, Pulumi's tls provider plans a new one, which a preview
 * shows. Then each master renews its certificates that expire before the new one does. So no host has to be asked, and
 * earlier plans show no change.
 */
export class RenewalClock {
    /** Certificates that are made from now on are valid at least until then: RFC 3339. */
    readonly until: pulumi.Output<string>;

    /** @param earlier end of the clock of a lost state. It counts until it is due, or until this one is replaced. */
    constructor(
        name: string,
        plan: ClusterPlan,
        privateKey: pulumi.Input<string>,
        opts: pulumi.CustomResourceOptions,
        earlier?: string,
    ) {
        const clock = new tls.SelfSignedCert(
            name,
            {
                privateKeyPem: privateKey,
                subject: { commonName: "when certificates are renewed" },
                allowedUses: [],
                validityPeriodHours: validityHours(plan),
                earlyRenewalHours: renewalHours(plan),
            },
            // The key has no effect: a different one does not make certificates due.
            { ...opts, ignoreChanges: ["privateKeyPem"] },
        );
        this.until = clock.validityEndTime;
        if (earlier) {
            const first = new pulumi.Stash(
                `${name}-first`,
                { input: this.until },
                { ...opts, ignoreChanges: ["input"] },
            );
            const isDue = Date.parse(earlier) - Date.now() < renewalHours(plan) * 3_600_000;
            this.until = pulumi
                .all([this.until, first.output])
                .apply(([end, firstEnd]) =>
                    end === firstEnd && !isDue && Date.parse(earlier) < Date.parse(end) ? earlier : end,
                );
        }
    }
}
