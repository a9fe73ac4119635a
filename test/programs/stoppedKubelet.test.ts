import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { issueCertificates } from "../../cli/repair/certificates";
import { planInWords, planRepairs, problemsAfter } from "../../cli/repair/plan";
import type { ClusterInState } from "../../cli/stack/clusterInState";
import { deliver } from "../../components/hostFiles/delivery";
import { initConfiguration } from "../../components/hostFiles/kubeadmConfiguration";
import { placesOf } from "../../components/hostFiles/places";
import { state } from "../../components/hostReport/askHosts";
import { type ClusterStatus, statusOf } from "../../components/hostReport/clusterStatus";
import { problemsOf } from "../../components/hostReport/problems";
import { IdentityIssuer } from "../../components/pki/clientCertificateIssuer";
import { allScripts } from "../../components/ssh/hostScripts";
import { planCluster } from "../../config/clusterPlan";
import type { ClusterConfig } from "../../config/schema/cluster";
import { kubeadmPath } from "../../toolchain/locate";
import { externalCa, smallCluster } from "../support/configs/examples";
import { HostFolder } from "../support/hostFolder";

const day = 86_400_000;
const pki = "etc/kubernetes/pki";

describe("status and repair of a kubelet that does not run, with the real kubelet and kubeadm", () => {
    let host: HostFolder;
    before(() => {
        host = new HostFolder(undefined, [...allScripts(), ...state.scripts]);
        mkdirSync(join(host.path, "usr/local/bin"), { recursive: true });
        symlinkSync(join(dirname(kubeadmPath()), "kubelet"), join(host.path, "usr/local/bin/kubelet"));
        execFileSync(
            kubeadmPath(),
            ["init", "phase", "certs", "ca", "--kubernetes-version=1.37.2", "--cert-dir", join(host.path, pki)],
            { stdio: "ignore" },
        );
        host.write("var/lib/kubeadm-ha/joined", "yes\n");
    });
    beforeEach(() => {
        host.write("proc/swaps", "Filename\n");
        host.write("etc/default/kubelet", "");
        host.write("var/lib/kubelet/config.yaml", "rotateCertificates: true\n");
        giveCertificate(-10, 355);
    });
    after(() => host.remove());

    /** @param from days from now */
    function giveCertificate(from: number, to: number): void {
        const issuer = new IdentityIssuer({
            certificate: host.read(`${pki}/ca.crt`),
            privateKey: host.read(`${pki}/ca.key`),
        });
        const [notBefore, notAfter] = [from, to].map((days) => new Date(Date.now() + days * day));
        const { certificate } = issuer.issue({
            commonName: "system:node:w1",
            organization: "system:nodes",
            notBefore,
            notAfter,
        });
        host.write("var/lib/kubelet/pki/kubelet-client-current.pem", certificate);
    }

    const running = "active=active sub=running";

    /** The answers of systemctl are from systemd 252. @param shell changes the stand-ins */
    function status(shell = "", changes: Partial<ClusterConfig> = {}): ClusterStatus {
        const input =
            host.relocate(`ROLE=worker SWAP_ALLOWED=no active=activating sub=auto-restart restarts=9 ages='' room=999999
            timeout() { if [[ $1 == --* ]]; then shift; fi; "\${@:2}"; }
            df() { printf 'heading\\n1000000 %s 1000 1000 /\\n' "$room"; }
            journalctl() { for age in $ages; do echo "$((EPOCHSECONDS - age)).000000 w1 systemd[1]: kubelet.service: Scheduled restart job"; done; }
            systemctl() {
                case $* in
                    *ExecStart*) printf '%s\\n' 'ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet --v=1 $KUBELET_EXTRA_ARGS ; ignore_errors=no }' \\
                        'EnvironmentFiles=/etc/default/kubelet (ignore_errors=yes)' ;;
                    *) printf 'NRestarts=%s\\nId=kubelet.service\\nActiveState=%s\\nSubState=%s\\nUnitFileState=enabled\\n' $restarts $active $sub ;;
                esac
            }
            ${shell}`);
        const { stdout } = host.run([], "bash scripts/status/status.sh < <(cat)", { input });
        const plan = planCluster(smallCluster(changes));
        const [w1] = placesOf(plan).filter(({ name }) => name === "w1");
        return statusOf("prod", plan, [{ ...w1, answer: state.parse(stdout.replaceAll(host.path, "")) }]);
    }

    const told = (found: ClusterStatus, problems = problemsOf(found)): string =>
        (problems.get("w1") ?? []).map(({ level, words, advice }) => `${level} ${words} => ${advice}`).join("\n");
    const planned = (found: ClusterStatus): string => planInWords(planRepairs(found, ["w1"]));

    it("names an expired certificate, which a repair replaces", () => {
        giveCertificate(-400, -35);
        const found = status();
        assert.match(
            told(found),
            /^red kubelet does not run: its client certificate has expired on [\d-]+ => run '.*repair.* w1 .*$/,
        );
        assert.match(
            planned(found),
            /^A repair does this:\nw1:\n +gives its kubelet a new client.*\n +starts kubelet$/,
        );
        assert.match(told(found, problemsAfter(["w1"], found)), /=> fix the cause that the failed repair of w1/);
    });

    it("ignores an expired certificate that kubelet does not use", () => {
        giveCertificate(-400, -35);
        host.write("var/lib/kubelet/config.yaml", "rotateCertificates: false\n");
        assert.equal(told(status(running)), "");
    });

    it("leaves that to a run if the CA is external", () => {
        giveCertificate(-400, -35);
        const found = status("", { pki: { external: externalCa } });
        assert.match(told(found), /has expired on [\d-]+ => run 'pulumi up'/);
        assert.match(planned(found), /^There is nothing/);
    });

    it("names the expired certificate of a paused worker", () => {
        giveCertificate(-400, -35);
        const workers = smallCluster().workers?.map((worker) => ({ ...worker, paused: true }));
        assert.match(told(status("", { workers })), /^red its kubelet's certificate has expired .* => run '.*repair/);
    });

    it("warns of a certificate that kubelet has not renewed, but not of a short one", () => {
        giveCertificate(-345, 20);
        assert.match(told(status(running)), /^yellow its kubelet's client certificate expires on .* => run '.*repair/);
        giveCertificate(-1, 2);
        assert.equal(told(status(running)), "");
    });

    it("names an unknown flag or feature gate with its file, and advises no repair", () => {
        host.write("etc/default/kubelet", "KUBELET_EXTRA_ARGS=--max-pods=150 --pod-infra-container-image=x\n");
        const found = status();
        assert.match(
            told(found),
            /unknown flag: --pod-infra-container-image\) => remove --pod-infra-container-image from \/etc\/default\/kubelet on/,
        );
        assert.match(planned(found), /^There is nothing/);
        host.write("etc/default/kubelet", "KUBELET_EXTRA_ARGS=--feature-gates=AppArmor=true\n");
        assert.match(told(status()), /unrecognized feature gate: AppArmor\) => remove AppArmor from \/etc\/default/);
    });

    it("advises a repair if that restores the file with the flag", () => {
        host.write("etc/default/kubelet", "KUBELET_EXTRA_ARGS=--pod-infra-container-image=x\n");
        const found = status();
        const restoring = (setting: string): ClusterStatus => ({
            ...found,
            hosts: [{ ...found.hosts[0], differences: [{ kind: "changed", setting, restorable: true }] }],
        });
        assert.match(told(restoring("/etc/default/kubelet")), /rejects its arguments .* => run '.*repair/);
        assert.match(told(restoring("/etc/containerd/config.toml")), /rejects its arguments .* => remove --pod-infra/);
    });

    it("names swap unless kubelet allows it, and a full disk", () => {
        host.write("proc/swaps", "Filename\n/swap file\n");
        assert.match(told(status()), /^red kubelet does not run: swap is on.* => set 'swap: disable'/);
        assert.doesNotMatch(told(status("SWAP_ALLOWED=yes")), /swap is on/);
        host.write("etc/default/kubelet", "KUBELET_EXTRA_ARGS=--fail-swap-on=false --feature-gates=AllAlpha=false\n");
        assert.match(told(status("room=0")), /^red kubelet does not run: the file system \/ is full => make room/m);
    });

    it("advises a repair if somebody has stopped kubelet, but not if systemd starts it in vain", () => {
        assert.match(told(status("active=inactive sub=dead")), /^red kubelet does not run => run '.*repair/);
        assert.match(told(status()), /^red kubelet does not run: it ends after each start => 'journalctl -u kubelet'/);
    });

    it("is not green between two restarts, but when they are over", () => {
        assert.match(told(status(`${running} ages='150 90 30'`)), /^yellow kubelet keeps restarting/);
        assert.equal(told(status(`${running} ages='80 70 60'`)), "");
    });

    it("gets a node's certificate from the first master that can issue it, in encrypted form", async () => {
        const plan = planCluster(smallCluster());
        const configuration = initConfiguration(plan, plan.masters[0]).replace(
            "kind: ClusterConfiguration\n",
            `$&certificatesDir: ${join(host.path, pki)}\n`,
        );
        host.write("etc/kubeadm-ha/kubeadm.yaml", configuration);
        host.write("etc/kubeadm-ha/host.conf", "NODE_NAME='m2'\n");
        const masters = ["m1", "m2"].map((name) => ({ name, membership: "joined" }));
        const issued = await issueCertificates(
            ["w1", "m1"],
            { hosts: masters } as ClusterStatus,
            { masters } as unknown as ClusterInState,
            {
                say: () => {},
                async runStep({ hosts: [{ name }], step, files = [] }) {
                    if (name === "m1") {
                        return new Map([[name, { failed: "is off", failedAt: "connection" }]]);
                    }
                    const env = { PATH: `${dirname(kubeadmPath())}:${process.env.PATH}` };
                    const { status, stdout } = host.run([], `bash scripts/steps/${step}.sh`, {
                        env,
                        input: host.relocate(deliver(files)),
                    });
                    assert.equal(status, 0, host.read("log"));
                    assert.doesNotMatch(stdout + host.read("log"), /PRIVATE/);
                    return new Map([[name, { stdout }]]);
                },
            },
        );
        for (const node of ["w1", "m1"]) {
            const pem = issued.get(node)?.content ?? "";
            const certificate = new X509Certificate(pem);
            assert.equal(certificate.subject, `O=system:nodes\nCN=system:node:${node}`);
            assert.ok(certificate.verify(new X509Certificate(host.read(`${pki}/ca.crt`)).publicKey));
            assert.match(pem, /PRIVATE KEY/);
        }
    });
});
