import { strict as assert } from "node:assert";
import { containerdConfiguration } from "../../../components/hostFiles/containerdConfiguration";
import { placesOf } from "../../../components/hostFiles/places";
import { planCluster } from "../../../config/clusterPlan";
import type { ClusterConfig } from "../../../config/schema/cluster";
import { check } from "../../../config/validation/validate";
import { hostKey, smallCluster } from "../../support/configs/examples";
import { testCa } from "../../support/pki/testCa";
import { savedAs, userFiles } from "../../support/userFiles";

describe("containerd.registryCas", () => {
    const fileWith = userFiles();
    const { certificate, privateKey } = testCa;
    const registryCas = { "registry.example.com": certificate };
    const mirrors = { "docker.io": { endpoint: ["https://mirror.example.com"] } };
    const withMirrors = { plugins: { "io.containerd.cri.v1.images": { registry: { mirrors } } } };

    it("reaches nodes and etcd hosts as the same certificates, from a text or a file, and is not in config.toml", () => {
        const file = fileWith(savedAs["UTF-16LE"](`Our CA\n${certificate}`.replaceAll("\n", "\r\n")));
        const plan = planCluster(
            smallCluster({
                containerd: { registryCas: { "b.example:5000": { file }, "a.example": certificate } },
                etcd: { topology: "external", hosts: [{ name: "e1", host: "192.0.2.31", hostKey }] },
            }),
        );
        const line = `REGISTRY_CAS='a.example=${btoa(certificate)} b.example:5000=${btoa(certificate)}'\n`;
        assert.deepEqual(
            placesOf(plan).flatMap(({ name, settings }) => (settings.includes(line) ? [name] : [])),
            ["e1", "m1", "m2", "m3", "w1"],
        );
        assert.equal(containerdConfiguration(plan.containerd), containerdConfiguration({}));
    });

    it("takes a registry only as it is in the name of an image", () => {
        const of = (name: string): string => mistakes({ containerd: { registryCas: { [name]: certificate } } });
        for (const name of ["192.0.2.5", "registry:5000", "[2001:db8::1]", "[2001:db8::1]:5000"]) {
            assert.equal(of(name), "", name);
        }
        for (const name of ["https://a.example", "a.example/team", "*.example", "a.example:70000", "..", "_default"]) {
            assert.match(of(name), /^cluster\.containerd\.registryCas.*is not a registry as in the name/, name);
        }
    });

    it("refuses what is not a certificate, and does not show a key", () => {
        const of = (ca: unknown): string => mistakes({ containerd: { registryCas: { "a.example": ca } } });
        assert.match(
            of({ file: "./none.crt" }),
            /^cluster\.containerd\.registryCas\["a\.example"\]\.file: .*not exist/,
        );
        assert.match(of("./ca.crt"), /the text contains no certificate in PEM format.*\{ file: PATH \}/);
        assert.match(of({ file: fileWith(certificate.replace("MIIB", "")) }), /certificate 1 of ".*" is damaged/);
        assert.match(of(certificate + privateKey), /: the text contains a private key; leave only certificates in it$/);
        assert.match(of(true), /is neither the text of a certificate nor \{ file: PATH \}/);
    });

    it("is refused together with mirrors, also of a pool, which are valid without it", () => {
        assert.equal(mistakes({ containerd: withMirrors }), "");
        assert.match(mistakes({ containerd: { ...withMirrors, registryCas } }), /mirrors: makes containerd ignore/);
        const pools = { gpu: { containerd: withMirrors } };
        assert.match(mistakes({ containerd: { registryCas }, pools }), /^cluster\.pools\.gpu\..*mirrors: makes/);
    });

    it("is no setting of a pool", () => {
        const said = mistakes({ pools: { gpu: { containerd: { registryCas } } } });
        assert.match(said, /cannot be set here: use cluster\.containerd\.registryCas/);
    });
});

function mistakes(changes: { [Setting in keyof ClusterConfig]?: unknown }): string {
    const checked = check({ ...smallCluster(), ...changes }, undefined);
    return "mistakes" in checked ? checked.mistakes.map(({ path, words }) => `${path}: ${words}`).join("\n") : "";
}
