import { strict as assert } from "node:assert";
import { maskedDiff } from "../../../cli/maskedDiff";

const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";

describe("the difference of a file in a repair", () => {
    it("has no secret of a manifest or of containerd's settings", () => {
        const lines = [
            "-    - --oidc-client-secret=hunter2",
            "+      value: hunter2",
            '-  password = "hunter2"',
            '+  auth = "hunter2"',
            '-  Authorization = ["Basic hunter2"]',
            " auth_pass hunter2",
            "-Environment=VAULT_KEY=hunter2",
            "-    - --proxy=http://ops:x/hunter2@proxy.example.com",
            "-    - --oidc-client-secret",
            "-    - hunter2",
            "       value: |",
            "-        one",
            "+        hunter2",
            "-    - --proxy=http://ops:hunter2@proxy.example.com",
            `+${"hunter2".repeat(8)}==`,
        ];
        assert.doesNotMatch(maskedDiff(manifest, lines).join("\n"), /hunter2/);
    });

    it("shows ordinary settings as they are", () => {
        const lines = [
            "@@ -1,3 +1,3 @@",
            "-      path: /var/lib/etcd-moved",
            "+    - --authorization-mode=Node,RBAC",
            "     - --tls-private-key-file=/etc/kubernetes/pki/apiserver.key",
            `-    image: registry.k8s.io/etcd@sha256:${"a".repeat(64)}`,
        ];
        assert.deepEqual(maskedDiff(manifest, lines), lines);
    });

    it("shows only the fields of a file that an argument names", () => {
        const lines = ["-hunter2,admin,1", "+  - name: key1", "+    secret: hunter2", '+{"a":"hunter2"}', " rules:"];
        assert.deepEqual(maskedDiff("/etc/kubernetes/files/tokens", lines), [
            "-[secret]",
            "+  - name: key1",
            "+    secret: [secret]",
            "+[secret]",
            " rules:",
        ]);
    });

    it("has no control characters, and ends after a screenful", () => {
        const shown = maskedDiff(manifest, Array(100).fill("-\u001b[2J"));
        assert.deepEqual([shown[0], shown.at(-1), shown.length], ["-?[2J", "… and 40 more lines", 61]);
    });
});
