import { join } from "node:path";
import { kubernetesTags } from "../goFlags";
import type { Piece, Source } from "../piece";
import { buildFlags } from "./buildPart";
import { kubernetesModule } from "./goParts";
import { newestVersion } from "./releases";

/** The suite is run against clusters of this version. */
const version = newestVersion.kubernetes;

/** kubeadm's own end-to-end tests, of the same sources as the bundle. They are published nowhere as a program. */
export const kubernetesE2e: Piece = {
    name: "kubernetes-e2e",
    version,
    recipe: ["kubernetes/kubernetesE2e.ts", "kubernetes/buildPart.ts", `kubernetes/${kubernetesModule(version)}`],
    buildTools: ["go"],
    sources: [builtSuite()],
};

function builtSuite(): Source {
    return {
        title: "build from Go modules",
        async make(into, workshop) {
            await workshop.compile({
                title: "kubernetes-e2e",
                cpuSeconds: 30,
                cwd: join(__dirname, kubernetesModule(version)),
                // go vet would check the types of all dependencies again.
                command: ["test", "-c", "-vet=off", ...buildFlags({}), "-o", join(into, "e2e_kubeadm.test")],
                packages: ["k8s.io/kubernetes/test/e2e_kubeadm"],
                tags: kubernetesTags,
            });
        },
    };
}
