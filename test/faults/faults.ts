import { setTimeout as sleep } from "node:timers/promises";
import type { EngineRun } from "./engineRun";
import type { FaultCluster } from "./faultCluster";
import { loadBalancer, type Operation } from "./operations";
import type { Point } from "./point";

/** Environment in which a fault occurs. */
export interface Scene {
    cluster: FaultCluster;
    /** The running `pulumi up`. */
    run: EngineRun;
    /** The host that reached the point. */
    host: string;
    /** Other masters that stay in the cluster. */
    otherMasters: string[];
    /** Lets the stopped step continue. */
    release(): void;
}

/** Failure that can occur while a cluster changes. */
export interface Fault {
    name: string;
    /** Whether the fault can occur at this point. Default: it always can. */
    possibleAt?(point: Point, operation: Operation): boolean;
    /** Whether the fault needs another master that stays in the cluster. */
    needsOtherMaster?: boolean;
    strike(scene: Scene): Promise<void>;
    /** Repairs what needs a person, after `pulumi up` has ended or after a delay. Default: nothing. */
    mend?(scene: Scene): Promise<void>;
}

const onHost = (scene: Scene, command: string) => scene.cluster.lab.ssh(scene.host, command, { check: false });

/** Finds the step's process. Its child processes belong to the same session of sshd. A step that undoes runs from a temporary folder. */
const stepProcess = "pgrep -o -f '^[b]ash (/usr/local/lib/kubeadm-ha|/run/tmp[.][^/]+)/steps/'";

/** File that fills the disk. */
const filler = "/var/filler";
const images = "/media/kubeadm-ha/*/images/*";

/** Time until a host gets its power or network back. */
const outageSeconds = 20;

export const faults: Fault[] = [
    { name: "engine killed", strike: async ({ run }) => run.signal("SIGKILL") },
    {
        name: "power lost, unwritten files empty",
        strike: ({ cluster, host }) => cluster.lab.crash(host),
        mend: switchOn,
    },
    {
        name: "step killed with all its children",
        strike: async (scene) => {
            await onHost(scene, `pkill -KILL --session "$(ps -o sid= -p "$(${stepProcess})" | tr -d ' ')"`);
        },
    },
    {
        name: "step killed, its children go on",
        strike: async (scene) => {
            await onHost(scene, `kill -KILL "$(${stepProcess})"`);
        },
    },
    {
        name: "reboot",
        strike: async (scene) => {
            const before = scene.cluster.trace(scene.host).init();
            await onHost(scene, "systemctl reboot");
            await until(120, `${scene.host} boots anew`, () => scene.cluster.trace(scene.host).init() !== before);
        },
        mend: switchOn,
    },
    { name: "plugin killed", strike: async ({ run }) => run.killPlugin() },
    { name: "one Ctrl-C", strike: async ({ run }) => run.signal("SIGINT") },
    {
        name: "two Ctrl-C",
        strike: async ({ run }) => {
            run.signal("SIGINT");
            await sleep(500);
            run.signal("SIGINT");
        },
    },
    {
        name: "containerd stopped",
        possibleAt: ({ role }) => role !== "load balancer",
        strike: async (scene) => {
            await onHost(scene, "systemctl stop containerd");
        },
        mend: async (scene) => {
            await onHost(scene, "systemctl start containerd");
        },
    },
    {
        name: "etcd stopped on another master",
        needsOtherMaster: true,
        strike: async ({ cluster, otherMasters }) => {
            await cluster.lab.ssh(
                otherMasters[0],
                "mv /etc/kubernetes/manifests/etcd.yaml /root/ && timeout 60 sh -c 'while crictl ps --name ^etcd$ --quiet | grep -q .; do sleep 0.2; done'",
            );
        },
        mend: async ({ cluster, otherMasters }) => {
            await cluster.lab.ssh(otherMasters[0], "mv /root/etcd.yaml /etc/kubernetes/manifests/");
        },
    },
    {
        name: "disk full",
        possibleAt: ({ role }) => role !== "load balancer",
        strike: async (scene) => {
            await onHost(
                scene,
                `fallocate -l "$(df --output=avail -B1 / | tail -n 1)" ${filler}; cat /dev/zero >>${filler}`,
            );
        },
        mend: async (scene) => {
            await onHost(scene, `rm ${filler}`);
        },
    },
    {
        name: "images unreadable",
        // Only a new host reads the images.
        possibleAt: ({ step }, { start }) => step === "prepare" && start === undefined,
        strike: async (scene) => {
            await onHost(scene, `for image in ${images}; do mount --bind /dev/null "$image"; done`);
        },
        mend: async (scene) => {
            await onHost(scene, `umount ${images}`);
        },
    },
    {
        name: "load balancer without power",
        possibleAt: ({ role }) => role !== "load balancer",
        strike: ({ cluster }) => cluster.lab.crash(loadBalancer),
        mend: ({ cluster }) => cluster.lab.start(loadBalancer),
    },
    {
        name: "network cut for 60 s",
        strike: async ({ cluster, host, release }) => {
            await cluster.lab.cut(host);
            release();
            await sleep(60_000);
            await cluster.lab.heal(host);
        },
    },
    {
        name: "network cut until pulumi up gives up",
        strike: ({ cluster, host }) => cluster.lab.cut(host),
        mend: async ({ cluster, host, run }) => {
            await run.status(400);
            await cluster.lab.heal(host);
        },
    },
];

async function until(seconds: number, what: string, isSo: () => boolean): Promise<void> {
    const end = Date.now() + seconds * 1000;
    while (!isSo()) {
        if (Date.now() > end) {
            throw new Error(`not so after ${seconds} s: ${what}`);
        }
        await sleep(50);
    }
}

async function switchOn({ cluster, host }: Scene): Promise<void> {
    await cluster.lab.start(host);
    await cluster.trace(host).install();
}

/** Time until a person notices the fault, in seconds. */
export function patience(fault: Fault): number {
    return fault.mend === switchOn ? 0 : outageSeconds;
}
