import { virtualIp } from "./controlPlane";

/** An entry of the stack file. program.js takes `machine`, the name of its Pulumi resource, `image` and `isDisposable`. */
export interface Host {
    name: string;
    host: string;
    machine: string;
    image: string;
    isDisposable?: boolean;
    lost?: boolean;
    drained?: boolean;
    reset?: boolean;
    paused?: boolean;
    taints?: { key: string; effect: string }[];
}

export const roles = ["loadBalancers", "masters", "workers"] as const;

export interface StackFile extends Record<(typeof roles)[number], Host[]> {
    kubernetesVersion: string;
    upgrade?: { rollBackFrom: string };
    kubeadm?: { kubeletConfiguration: { maxPods: number } };
    maintenance?: { generation: number; reboot: string };
    addons?: { name: string; manifest: string }[];
    allowLossOf?: string[];
    forward?: { port: number; nodePort: number }[];
}

export const hostsOf = (file: StackFile) => roles.flatMap((role) => file[role]);
export const roleOf = (name: string) => roles.find((role) => role[0] === name[0]);

function host(name: string): Host {
    const address = `127.0.${roles.indexOf(roleOf(name)) + 1}.${name.at(-1)}`;
    return { name, host: address, machine: name, image: "first" };
}

/** The cluster with which each story begins. */
export const savedFile = {
    kubernetesVersion: "1.36.3",
    runner: "command",
    network: { cni: "none" },
    virtualIp: { address: virtualIp },
    loadBalancers: ["lb1", "lb2"].map(host),
    masters: ["m1", "m2", "m3"].map(host),
    workers: ["w1", "w2"].map(host),
};

type Edit = (file: StackFile) => void;

const replace =
    (old: string[], added: string[]): Edit =>
    (file) => {
        const role = roleOf(old[0] ?? added[0]);
        const staying = file[role].filter(({ machine }) => ![...old, ...added].includes(machine));
        file[role] = [...staying, ...added.map((name) => file[role].find((one) => one.name === name) ?? host(name))];
    };

const set =
    (machines: string[], change: (host: Host) => Partial<Host>): Edit =>
    (file) => {
        for (const one of hostsOf(file).filter(({ machine }) => machines.includes(machine))) {
            Object.assign(one, change(one));
        }
    };

const newImage = () => ({ image: "second" });
const lost = () => ({ lost: true });
const newName = ({ machine }: Host) => ({ name: `${machine}-g2` });

/** What a user does to the stack file. An edit of a host that is no longer there changes nothing. */
export const edits: Record<string, Edit> = {
    "adds the master m4": replace([], ["m4"]),
    "adds the worker w3": replace([], ["w3"]),
    "adds the load balancer lb3": replace([], ["lb3"]),
    "removes m3": replace(["m3"], []),
    "removes w2": replace(["w2"], []),
    "removes lb2": replace(["lb2"], []),
    "replaces m1 with m5": replace(["m1"], ["m5"]),
    "replaces all masters": replace(["m1", "m2", "m3"], ["m6", "m7", "m8"]),
    "replaces all workers": replace(["w1", "w2"], ["w4", "w5"]),
    "replaces lb1 with lb4": replace(["lb1"], ["lb4"]),
    "gives m2 a new instance": set(["m2"], newImage),
    "gives w1 a new instance": (file) => {
        set(["w1"], newImage)(file);
        file.allowLossOf = ["w1"];
    },
    "gives lb1 a new instance": set(["lb1"], newImage),
    "renames w2": set(["w2"], newName),
    "renames the masters, with a new image": set(["m1", "m2", "m3"], (one) => ({ ...newName(one), ...newImage() })),
    "loses m2": set(["m2"], lost),
    "loses w1": set(["w1"], lost),
    "loses lb1": set(["lb1"], lost),
    "drains w1": set(["w1"], () => ({ drained: true })),
    "pauses w1, and upgrades Kubernetes": (file) => {
        set(["w1"], () => ({ paused: true }))(file);
        file.kubernetesVersion = "1.37.2";
    },
    "pauses w2": set(["w2"], () => ({ paused: true })),
    "ends all pauses": set(["w1", "w2"], () => ({ paused: undefined })),
    "taints w2": set(["w2"], () => ({ taints: [{ key: "dedicated", effect: "PreferNoSchedule" }] })),
    "upgrades Kubernetes": (file) => {
        file.kubernetesVersion = "1.37.2";
    },
    "rolls the upgrade back": (file) => {
        Object.assign(file, { kubernetesVersion: "1.36.3", upgrade: { rollBackFrom: "1.37.2" } });
    },
    "sets maxPods": (file) => {
        file.kubeadm = { kubeletConfiguration: { maxPods: 200 } };
    },
    "starts a patch round": (file) => {
        file.maintenance = { generation: (file.maintenance?.generation ?? 0) + 1, reboot: "always" };
    },
    "forwards a port, and starts a patch round": (file) => {
        file.forward = [{ port: 80, nodePort: 30080 }];
        edits["starts a patch round"](file);
    },
    "installs an add-on": (file) => {
        file.addons = [{ name: "extra", manifest: "./extra.yaml" }];
    },
};

/** The runs that a story needs before such an edit, because the saved cluster has not had them. */
export function runsBefore(edit: string): { edits: string[] }[] {
    return edit === "rolls the upgrade back" ? [{ edits: ["upgrades Kubernetes"] }] : [];
}

export const takeBack = "takes that back";

/** docs/upgrades.md#patches-and-reboots says that `maintenance` must stay for the run that abandons a round. */
export function takenBack(file: StackFile, former: StackFile): StackFile {
    const abandoned = file.maintenance && { maintenance: { ...file.maintenance, generation: 0 } };
    return { ...abandoned, ...structuredClone(former) };
}

/** The user's next run. */
export interface Advice {
    words: string;
    /** Changes the file, or returns another one. */
    edit?(file: StackFile): StackFile | undefined;
    flags?: string[];
    /** The user first scales the application to this number. */
    replicas?: number;
    /** The user first refreshes the state. */
    refreshes?: boolean;
}

/** The edits that errors name, as a user who reads the error would make them. */
const advice: [RegExp, (...found: string[]) => Advice][] = [
    [
        /(?:(?<!refresh, )set kubernetesVersion to|has left this cluster with) (\d+\.\d+\.\d+)/,
        (version) => ({
            words: `sets kubernetesVersion to ${version}`,
            edit: (file) => ({ ...file, kubernetesVersion: version }),
        }),
    ],
    [
        /(\S+): step \S+ failed.*\n(?:.*\n){1,15}? *what to do: set 'reset: true'/,
        (name) => ({ words: `sets reset: true on ${name}`, edit: set([name], () => ({ reset: true })) }),
    ],
    [
        /(\w+): a paused worker cannot miss a new instance/,
        (name) => ({ words: `ends the pause of ${name}`, edit: set([name], () => ({ paused: undefined })) }),
    ],
    [
        /Kubernetes (\S+) cannot be rolled back.*\n.*Do that in a run of its own/,
        (version) => ({
            words: "postpones the rollback",
            edit: ({ upgrade: _, ...file }) => ({ ...file, kubernetesVersion: version }),
        }),
    ],
    [
        /To (?:give it up|accept the loss), add (\S+) to allowLossOf/,
        (name) => ({
            words: `allows the loss of ${name}`,
            edit: (file) => ({ ...file, allowLossOf: [...(file.allowLossOf ?? []), name] }),
        }),
    ],
    [/scale it to one replica/, () => ({ words: "scales the application to one replica", replicas: 1 })],
    [/run 'pulumi up --refresh'/, () => ({ words: "repeats the run", refreshes: true })],
    [/pulumi up --replace '(\*\*::\S+)'/, (urn) => ({ words: "repeats the run", flags: ["--replace", urn] })],
];

export function adviceIn(output: string): Advice | undefined {
    const [pattern, follow] = advice.find(([pattern]) => pattern.test(output)) ?? [];
    return follow?.(...pattern.exec(output).slice(1));
}
