import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { closeSync, openSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../../lab/lab";
import { hostArchitecture } from "../../../toolchain/kubernetes/architecture";
import { type Image, writeImageArchive } from "../../../toolchain/kubernetes/ociImage";
import { pullImage } from "../../../toolchain/kubernetes/registry";
import { createWorkshop } from "../../../toolchain/workshop";
import type { LabCluster } from "./labCluster";

/** Pulls images on this machine, because lab hosts reach no registry. Writes them into the folder as one OCI archive. */
export async function pullInto(folder: string, names: string[]): Promise<void> {
    const workshop = createWorkshop({
        log: join(folder, "log"),
        scratch: folder,
        say: () => {},
        goCommand: () => assert.fail("a pull needs no Go"),
        piece: () => assert.fail("a pull needs no piece"),
    });
    const images: Image[] = [];
    for (const name of names) {
        images.push(await pullImage(name, hostArchitecture(), workshop));
    }
    await writeImageArchive(join(folder, "images.tar"), images);
}

/** Runs `pulumi up`, which waits for Ready nodes. So each new one of these nodes gets the images as soon as it has containerd. */
export async function upWithImages(
    { lab, stack }: LabCluster,
    nodes: string[],
    folder: string,
    names: string[],
): Promise<void> {
    const imports = new Map<string, Promise<void>>();
    const { status, output } = await stack.upWatched((said) => {
        for (const node of nodes.filter((name) => !imports.has(name) && said.includes(`${name}: is prepared`))) {
            imports.set(node, importImages(lab, node, folder, names));
        }
    });
    await Promise.all(imports.values());
    assert.equal(status, 0, output);
}

/** Imports the folder's OCI archives, `*.tar`, on a node. Fails if they lack one of these images. */
export async function importImages(lab: Lab, node: string, folder: string, names: string[]): Promise<void> {
    const images = "ctr --namespace k8s.io images";
    for (const file of readdirSync(folder).filter((name) => name.endsWith(".tar"))) {
        const archive = openSync(join(folder, file), "r");
        try {
            execFileSync("ssh", ["-F", lab.sshConfig, "-o", "BatchMode=yes", node, `${images} import --local -`], {
                stdio: [archive, "ignore", "pipe"],
            });
        } finally {
            closeSync(archive);
        }
    }
    const present = (await lab.ssh(node, `${images} list --quiet`)).stdout.split("\n");
    const missing = names.filter((name) => !present.includes(name));
    assert.deepEqual(missing, [], `No file *.tar in ${folder} has ${missing.join(", ")}`);
}
