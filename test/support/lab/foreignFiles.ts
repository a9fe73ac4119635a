import { strict as assert } from "node:assert";
import type { Lab } from "../../../lab/lab";

export const podmanNetwork = "/etc/cni/net.d/87-podman.conflist.disabled";

/** Puts files of other programs on a host. Returns the check that they are still there. */
export async function placeFiles(lab: Lab, host: string, ...files: string[]): Promise<() => Promise<void>> {
    await lab.ssh(host, files.map((file) => `mkdir -p "$(dirname ${file})" && echo precious >${file}`).join(" && "));
    return async () =>
        assert.equal((await lab.ssh(host, `cat ${files.join(" ")}`)).stdout, "precious\n".repeat(files.length));
}
