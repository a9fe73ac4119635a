import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("a worker that shuts down", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
        host.write("etc/kubeadm-ha/host.conf", "NODE_NAME=w1 ROLE=worker");
        host.write("var/lib/kubeadm-ha/joined", "id w1\n");
        host.write("var/log/kubeadm-ha/shutdown.log", "");
        host.write("pods", "1|ReplicaSet|shop/web|\n2||shop/bare|\n3|DaemonSet|shop/agent|\n");
        host.write("system", "stopping");
        host.write("done", "");
        const programs = {
            systemctl: `case $1 in is-system-running) cat system ;; kill) echo "$*" >>done ;; esac`,
            crictl: `case $* in stop*) echo "stop $4" >>done ;; *kube-system) echo proxy ;; *) echo proxy && echo agent ;; esac`,
            kubectl: `shift 2
                case $* in
                    *unschedulable*) [ ! -e cordoned ] || printf true ;;
                    *'get pods'*) cat pods ;;
                    *uncordon*) rm cordoned ;;
                    cordon*) touch cordoned && echo cordon >>done ;;
                    delete*) sed -i "\\,$5/$6|,d" pods && echo "delete $5/$6" >>done ;;
                esac`,
        };
        for (const [name, script] of Object.entries(programs)) {
            host.write(`usr/local/bin/${name}`, `#!/bin/bash\n${script}`);
        }
        host.run([], "chmod +x usr/local/bin/*");
    });
    afterEach(() => host.remove());

    function shutdown(phase: string): string[] {
        host.run([], `bash scripts/shutdown ${phase}`);
        return host.read("done").split("\n").filter(Boolean);
    }

    it("deletes the pods that a controller makes again, stops the others, and opens its node after the boot", () => {
        assert.deepEqual(shutdown("begin"), ["cordon", "delete shop/web", "kill kubelet", "stop agent"]);
        shutdown("undo");
        assert.ok(!host.has("cordoned"));
    });

    it("stays cordoned if it was before", () => {
        host.write("cordoned", "");
        assert.ok(shutdown("begin").includes("delete shop/web"));
        shutdown("undo");
        assert.ok(host.has("cordoned"));
    });

    it("uses the node's own crictl, although a link of k3s hides it", () => {
        host.run([], "mkdir -p usr/bin && mv usr/local/bin/crictl usr/bin && ln -s k3s usr/local/bin/crictl");
        host.run([], "for each in usr/local/bin/k3s usr/bin/kubelet; do install /bin/false $each; done");
        const script = host
            .read("scripts/shutdown")
            .replace(/ PATH=\S+/, ` PATH=${host.path}/usr/local/bin:${host.path}/usr/bin:/usr/bin:/bin`);
        host.write("scripts/shutdown", script);
        assert.ok(shutdown("begin").includes("stop agent"));
    });

    it("does nothing if only the service is stopped", () => {
        host.write("system", "running");
        assert.deepEqual(shutdown("begin"), []);
    });
});
