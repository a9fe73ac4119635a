import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { projectFolder } from "../../../toolchain/projectState";
import { addonFiles } from "../addonFiles";
import { endpointAddress, type Shape } from "./shapes";

/** Makes the files that the settings of a shape name, with new keys. Returns their texts by their paths in the project. */
export function projectFiles(shape: Shape): Record<string, string> {
    const folder = mkdtempSync(join(tmpdir(), "kubeadm-ha-files-"));
    const certify = (name: string, options: string): void => {
        const common = "req -x509 -days 36500 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc";
        const words = `${common} -subj /CN=${name} -keyout pki/${name}.key -out pki/${name}.crt ${options}`;
        execFileSync("openssl", words.split(/\s+/), { cwd: folder, stdio: "pipe" });
    };
    const asCa = "-addext keyUsage=critical,keyCertSign,cRLSign,digitalSignature";
    try {
        mkdirSync(join(folder, "pki"));
        if (shape === "own-cas") {
            for (const ca of ["kubernetes-ca", "front-proxy-ca", "etcd-ca"]) {
                certify(ca, asCa);
            }
            certify(
                "api-server",
                `-CA pki/kubernetes-ca.crt -CAkey pki/kubernetes-ca.key
                -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:${endpointAddress}`,
            );
            copyFileSync(join(projectFolder, "examples/external-ca/sign"), join(folder, "sign"));
            addonFiles(folder);
        } else if (shape === "external-etcd") {
            certify("registry-ca", asCa);
        }
        const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile())
            .map((entry) => join(entry.parentPath, entry.name));
        return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path, "utf8")]));
    } finally {
        rmSync(folder, { recursive: true });
    }
}
