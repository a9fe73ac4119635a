import { strict as assert } from "node:assert";
import { planCluster } from "../../../config/clusterPlan";
import {
    isCandidate,
    minorOf,
    newestMinor,
    oldestMinor,
    testedMinors,
} from "../../../config/schema/kubernetesVersions";
import { releases } from "../../../toolchain/kubernetes/releases";
import { smallCluster } from "../../support/configs/examples";
import { pages } from "../../support/docs";

describe("tested versions of Kubernetes", () => {
    const accepted = Array.from({ length: newestMinor - oldestMinor + 1 }, (_, index) => oldestMinor + index);
    const untested = accepted.filter((minor) => !testedMinors.includes(minor));

    it("are the only ones without a warning", () => {
        const warned = accepted.filter((minor) =>
            planCluster(smallCluster({ kubernetesVersion: `1.${minor}.1` })).warnings.some((warning) =>
                warning.startsWith(
                    `cluster.kubernetesVersion: no test of kubeadm-ha has passed with a release of Kubernetes 1.${minor};`,
                ),
            ),
        );
        assert.deepEqual(warned, untested);
    });

    it("are those that docs/tested.md names, and have bundles", () => {
        const { text = "" } = pages().find(({ path }) => path === "docs/tested.md") ?? {};
        const [, ran = "", others = ""] = /^\| Kubernetes \|(.*)\|(.*)\|$/m.exec(text) ?? [];
        const named: string[] = ran.match(/1\.\d+\.\d+(-rc\.\d+)?/g) ?? [];
        assert.deepEqual(named.filter((version) => !isCandidate(version)).map(minorOf), testedMinors);
        assert.deepEqual(
            named.filter((version) => !releases.some(({ kubernetes }) => kubernetes === version)),
            [],
        );
        assert.deepEqual((others.match(/1\.\d+(?![.\d])/g) ?? []).map(minorOf), untested);
    });
});
