import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterStatus } from "../../components/hostReport/clusterStatus";
import { holders, onMasters, virtualAddress } from "../support/lab/loadBalancers";
import { cluster, describePart } from "../support/lab/parts";

/** A change by hand. */
interface Change {
    host: string;
    make: string;
    undo: string;
    /** Begin of the problem that `npm run status` shows for the host, or for the cluster. */
    shown: string;
}

const kubernetes = "/etc/kubernetes";
/** The folder of programs depends on the source of packages. */
const programPath = /\/[\w/]*\/bin\/(kube[a-z]+) was/g;

function edited(host: string, file: string, words = "was changed"): Change {
    const copy = `/root/${file.replaceAll("/", "-")}`;
    return {
        host,
        make: `cp -a ${file} ${copy} && echo '# by hand' >>${file}`,
        undo: `mv ${copy} ${file}`,
        shown: `${file} ${words}`,
    };
}

function removed(host: string, file: string): Change {
    return {
        host,
        make: `mv ${file} /root/`,
        undo: `mv /root/${file.split("/").at(-1)} ${file}`,
        shown: `${file} was removed`,
    };
}

function program(host: string, name: string): Change {
    const path = `$(type -P ${name})`;
    return {
        host,
        make: `touch -r ${path} /root/${name}.time && touch ${path}`,
        undo: `touch -r /root/${name}.time ${path}`,
        shown: `PATH/${name} was changed`,
    };
}

const ofMaster: Change[] = [
    ...["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"].map((name) =>
        edited("m2", `${kubernetes}/manifests/${name}.yaml`),
    ),
    ...["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt", "sa.pub"].map((name) =>
        edited("m2", `${kubernetes}/pki/${name}`),
    ),
    {
        host: "m2",
        make: `touch ${kubernetes}/manifests/other.yaml`,
        undo: `rm ${kubernetes}/manifests/other.yaml`,
        shown: `${kubernetes}/manifests/other.yaml was added`,
    },
    {
        host: "m2",
        make: `sed -i.kept 's#https://[^ ]*#https://127.0.0.1:6443#' ${kubernetes}/admin.conf`,
        undo: `mv ${kubernetes}/admin.conf.kept ${kubernetes}/admin.conf`,
        shown: `${kubernetes}/admin.conf was changed`,
    },
];

const ofWorker: Change[] = [
    edited("w1", "/var/lib/kubelet/config.yaml"),
    edited("w1", "/var/lib/kubelet/kubeadm-flags.env"),
    edited("w1", "/etc/containerd/config.toml"),
    edited("w1", "/etc/containerd/kubeadm-ha.toml"),
    removed("w1", "/etc/sysctl.d/90-kubeadm-ha.conf"),
    removed("w1", "/etc/modules-load.d/kubeadm-ha.conf"),
    {
        host: "w1",
        make: "sysctl -w net.ipv4.ip_forward=0",
        undo: "sysctl -w net.ipv4.ip_forward=1",
        shown: "/proc/sys/net/ipv4/ip_forward was changed",
    },
    ...["kubelet", "kubeadm", "kubectl"].map((name) => program("w1", name)),
    ...["kubelet", "containerd"].map((unit) => ({
        host: "w1",
        make: `systemctl disable ${unit}`,
        undo: `systemctl enable ${unit}`,
        shown: `${unit} does not start at the next boot`,
    })),
];

const ofLoadBalancer: Change[] = [
    edited("m3-lb", "/etc/kubeadm-ha/nginx.conf"),
    edited("m3-lb", "/etc/kubeadm-ha/keepalived.conf"),
    edited("m3-lb", "/etc/systemd/system/kubeadm-ha-load-balancer.service"),
    {
        host: "m3-lb",
        make: "systemctl stop kubeadm-ha-health-check",
        undo: "systemctl start kubeadm-ha-health-check",
        shown: "kubeadm-ha-health-check does not run",
    },
];

describePart("changes by hand", { hosts: ["m1", "m2", "m3", "w1"], settings: onMasters }, () => {
    it("are not reported after the changes that 'pulumi up' has made", async () => {
        await shows([]);
        cluster.upWithHosts({ w1: { labels: { "example.com/disk": "ssd" } } }, cluster.withPlugin());
        await shows([]);
    });

    it("are all reported with host and setting, until they are undone", async () => {
        const changes = [...ofMaster, ...ofWorker, ...ofLoadBalancer];
        const kubectl = (...args: string[]) => cluster.kubectl(...args);
        const etcdctl =
            "crictl exec $(crictl ps --name '^etcd$' --quiet) etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key member";
        kubectl("cordon", "w1");
        kubectl("taint", "node", "w1", "example.com/by=hand:NoSchedule");
        kubectl("taint", "node", "m1", "node-role.kubernetes.io/control-plane-");
        kubectl("label", "node", "w1", "example.com/disk-");
        await cluster.lab.ssh("m1", `${etcdctl} add other --learner --peer-urls=https://${virtualAddress(99)}:2380`);
        for (const { host, make } of changes) {
            await cluster.lab.ssh(host.replace("-lb", ""), make);
        }
        const inCluster = [
            "w1: is cordoned",
            "w1: has the taint example.com/by=hand:NoSchedule",
            "w1: lacks the label example.com/disk=ssd",
            "m1: lacks the taint node-role.kubernetes.io/control-plane:NoSchedule",
            ": the etcd member (without a name)",
        ];
        const wanted = [...changes.map(({ host, shown }) => `${host}: ${shown}`), ...inCluster];
        console.log(`      (${wanted.length} changes)`);
        await shows(wanted);

        for (const { host, undo } of changes) {
            await cluster.lab.ssh(host.replace("-lb", ""), undo);
        }
        await cluster.lab.ssh("m1", `${etcdctl} remove $(${etcdctl} list | awk -F, '$2 ~ /unstarted/ { print $1 }')`);
        kubectl("uncordon", "w1");
        kubectl("label", "node", "w1", "example.com/disk=ssd");
        kubectl("taint", "node", "w1", "example.com/by-");
        kubectl("taint", "node", "m1", "node-role.kubernetes.io/control-plane=:NoSchedule");
        await shows([]);
    });

    it("do not hold up 'pulumi destroy', after which no host has the virtual IP address", async () => {
        cluster.destroy();
        assert.deepEqual(await holders(), []);
    });

    /** The status has exactly these problems. Waits, because changed static pods restart. */
    async function shows(wanted: string[]): Promise<void> {
        for (let tries = 0; ; tries++) {
            const found = problems();
            const missing = wanted.filter((begin) => !found.some((one) => one.startsWith(begin)));
            const wrong = found.filter((one) => !wanted.some((begin) => one.startsWith(begin)));
            if (missing.length + wrong.length === 0) {
                return;
            }
            assert.ok(tries < 20, JSON.stringify({ missing, wrong }, null, 2));
            await sleep(5000);
        }
    }

    function problems(): string[] {
        const { output } = cluster.stack.status("--json");
        const status = JSON.parse(output) as ClusterStatus & { problems: Record<string, { words: string }[]> };
        return Object.entries(status.problems).flatMap(([host, found]) =>
            found.map(({ words }) => `${host}: ${words.replace(programPath, "PATH/$1 was")}`),
        );
    }
});
