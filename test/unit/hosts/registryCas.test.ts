import { strict as assert } from "node:assert";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { HostFolder } from "../../support/hostFolder";

describe("CAs of registries on a host", () => {
    const certs = "etc/containerd/certs.d";
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    it("follow the setting, and the files of others stay", () => {
        host.write(`${certs}/a.example/ca.crt`, "theirs");
        follow({ "a.example": "one", "[2001:db8::1]:5000": "two" });
        assert.equal(host.read(`${certs}/[2001:db8::1]:5000/kubeadm-ha.crt`), "two");
        follow({ "a.example": "three" });
        assert.deepEqual(files(), ["a.example", "a.example/ca.crt", "a.example/kubeadm-ha.crt"]);
        assert.equal(host.read(`${certs}/a.example/kubeadm-ha.crt`), "three");
        follow({});
        assert.deepEqual(files(), ["a.example", "a.example/ca.crt"]);
        assert.ok(!host.has("var/lib/kubeadm-ha/registry-cas"));
    });

    it("are not written again", () => {
        follow({ "a.example": "one" });
        const inode = (): number => statSync(join(host.path, certs, "a.example/kubeadm-ha.crt")).ino;
        const before = inode();
        assert.equal(follow({ "a.example": "one" }), "");
        assert.equal(inode(), before);
    });

    it("go into the folder that containerd reads, and move with config_path", () => {
        host.write("etc/docker/certs.d/a.example_5000_/client.cert", "theirs");
        follow({ "a.example:5000": "one" }, [certs, "etc/docker/certs.d"]);
        assert.ok(host.has("etc/docker/certs.d/a.example_5000_/kubeadm-ha.crt"));
        follow({ "a.example:5000": "one" });
        assert.deepEqual(files(), ["a.example:5000", "a.example:5000/kubeadm-ha.crt"]);
        assert.ok(!host.has("etc/docker/certs.d/a.example_5000_/kubeadm-ha.crt"));
    });

    it("warn about a hosts.toml that hides them, that they hide, or that still names them", () => {
        host.write(`${certs}/a.example/hosts.toml`, 'server = "https://a.example"\n');
        host.write(`${certs}/_default/hosts.toml`, '[host."https://mirror.example"]\n');
        const said = follow({ "a.example": "one", "b.example": "two" });
        assert.match(said, /warning: containerd ignores that CA until \S+a\.example\/hosts\.toml has the line: ca =/);
        assert.match(said, /warning: \S+_default no longer applies to b\.example/);
        host.write(`${certs}/a.example/hosts.toml`, 'ca = "kubeadm-ha.crt"\n');
        assert.doesNotMatch(follow({ "a.example": "new" }), /warning/);
        assert.match(follow({}), /warning: pulls fail until you remove it from \S+a\.example\/hosts\.toml/);
    });

    it("are recorded, so that a change by hand is seen", () => {
        follow({ "a.example": "one" });
        host.run(["core/record"], "end_record");
        host.write(`${certs}/a.example/kubeadm-ha.crt`, "by hand");
        assert.match(host.run(["core/record"], "changes_by_hand").stdout, /^changed \S+kubeadm-ha\.crt\n$/);
    });

    /** Returns the messages. */
    function follow(cas: Record<string, string>, roots = [certs]): string {
        const env = {
            REGISTRY_CAS: Object.entries(cas)
                .map(([registry, ca]) => `${registry}=${btoa(ca)}`)
                .join(" "),
            FOLDERS: roots.map((root) => join(host.path, root)).join(":"),
        };
        const script = 'place_registry_cas "$FOLDERS"; remove_registry_cas "$FOLDERS"';
        const { status, stderr } = host.run(["node/registry-cas"], script, { env });
        assert.equal(status, 0, stderr);
        return stderr;
    }

    function files(): string[] {
        return readdirSync(join(host.path, certs), { recursive: true, encoding: "utf8" }).sort();
    }
});
