import { strict as assert } from "node:assert";
import { generateKeyPairSync } from "node:crypto";
import { sharesOf, sizeLimits } from "../../../cli/support/askForLogs";
import { alsoMask, maskedLog } from "../../../cli/support/maskedLog";
import { planCluster } from "../../../config/clusterPlan";
import { rememberSecrets } from "../../../config/validation/secrets";
import { smallCluster } from "../../support/configs/examples";

describe("logs for a bug report", () => {
    const newKey = (): string =>
        generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({
            type: "pkcs8",
            format: "pem",
        }) as string;
    afterEach(() => rememberSecrets([]));

    it("keep ordinary lines", () => {
        const log = [
            "2027-01-09T10:00:00.123 $ kubeadm join --config /etc/kubeadm-ha/join.yaml",
            `kubelet[7]: "Pulled" image="registry.k8s.io/etcd@sha256:${"a".repeat(64)}"`,
            '\tGet "https://127.0.0.1:6443/readyz": dial tcp: connection refused',
        ].join("\n");
        assert.equal(maskedLog(log), log);
    });

    it("keep the beginning of a container's ID, and nothing of such a text elsewhere", () => {
        const id = "0123456789abcdef".repeat(4);
        assert.equal(
            maskedLog(`containerID="${id}" msg="StopPodSandbox for sandbox \\"${id}\\"" --certificate-key ${id}`),
            'containerID="0123456789abc" msg="StopPodSandbox for sandbox \\"0123456789abc\\"" --certificate-key [secret]',
        );
    });

    it("have nothing of a key whose beginning or end is cut off, whatever is before its lines", () => {
        alsoMask([newKey()]);
        const lines = newKey()
            .replace(/.{30}(?=\n-----END)/, "")
            .trim()
            .split("\n");
        for (const part of [lines.slice(2), lines.slice(0, -1)]) {
            const shown = maskedLog(part.map((line) => `m1 kubelet[7]: ${line}`).join("\n"));
            assert.deepEqual(
                lines.slice(1, -1).filter((line) => shown.includes(line)),
                [],
            );
        }
    });

    it("hide a value below its name, or after a name that is a secret itself", () => {
        alsoMask(["password"]);
        const log =
            'token: |\n  one\n  hunter2\nnext\ndb_password=hunter2\n{"password": "hunter2"}\npassword:\n  hunter2';
        assert.doesNotMatch(maskedLog(log), /hunter2/);
        assert.match(maskedLog(log), /^next$/m);
    });

    it("keep the cause of an error about a token", () => {
        const url = "https://192.0.2.10:6443/api/v1/namespaces/kube-system/serviceaccounts/flannel/token";
        const refused = "dial tcp 192.0.2.10:6443: connect: connection refused";
        assert.equal(
            maskedLog(`failed to fetch token: Post "${url}": ${refused}`),
            `failed to fetch token: [secret]: ${refused}`,
        );
        for (const [before, cause] of [
            [
                `token_manager.go:121] "Couldn't update token" err="Post \\"${url}\\":`,
                "net/http: TLS handshake timeout",
            ],
            [`Get "https://192.0.2.10:6443/api?timeout=10s":`, "dial tcp [2001:db8::1]:6443: i/o timeout"],
            ["failed to fetch token:", "Unauthorized"],
            ['failed to fetch token: serviceaccounts "flannel"', "is forbidden"],
        ]) {
            assert.ok(maskedLog(`${before} ${cause}`).endsWith(`[secret]: ${cause}`), cause);
        }
    });

    it("keep nothing but such a cause after the name of a secret", () => {
        const log = [
            'token: Post "https://hunter2.example.com/hunter2": dial tcp hunter2:443: connection refused hunter2',
            "password: Unauthorized hunter2",
            "password=hunter2-EOF",
        ];
        assert.deepEqual(maskedLog(log.join("\n")).split("\n"), [
            "token: [secret]: connection refused",
            "password: [secret]",
            "password=[secret]",
        ]);
    });

    it("have no control characters", () => assert.equal(maskedLog("a\u001b[2J\r\n"), "a?[2J\n"));

    it("of 200 workers fit into the size limit, and leave the masters more", () => {
        const workers = Array.from({ length: 200 }, (_, index) => ({
            name: `w${index}`,
            host: `198.51.100.${index + 1}`,
        }));
        const shares = sharesOf(planCluster(smallCluster({ workers, ssh: { knownHosts: "./known_hosts" } })));
        const sum = Object.values(shares).reduce((one, other) => one + other);
        assert.ok(sum <= sizeLimits.all && sum > 0.99 * sizeLimits.all, String(sum));
        assert.equal(shares.m1, 10 * shares.w1);
    });
});
