import { execFileSync } from "node:child_process";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import * as settings from "@pulumi/pulumi/runtime/settings";
import { KubeadmCluster, type KubeadmClusterArgs } from "../../../components/cluster/cluster";
import { deliver } from "../../../components/hostFiles/delivery";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { traceErrorsOnly } from "../../../components/pulumi/stackTraces";
import { knownStates, type ResourceOutputs } from "../../../components/pulumi/state";
import { testCa } from "../pki/testCa";

/** Registered resource as the engine receives it. Secrets are wrapped and marked. */
export interface Registered extends Options {
    type: string;
    name: string;
    // biome-ignore lint/suspicious/noExplicitAny: inputs are of any shape
    inputs: any;
}

/** Resource options. */
interface Options {
    ignoreChanges: string[];
    /** URNs, sorted. */
    dependencies: string[];
    protect: boolean;
    /** URN. */
    parent: string;
    /** All that the SDK sends except for the inputs, by the names in its protocol. */
    request: Record<string, unknown>;
}

const privateKey = "-----BEGIN OPENSSH PRIVATE KEY-----";

/** Names of the certificates that the components parse, so a placeholder does not do. */
const parsedCertificate = /-(ca|etcd-(peer|server|healthcheck-client))$/;

/** Waits for all pending requests to the engine. The SDK does not declare it. */
const { waitForRPCs } = settings as unknown as { waitForRPCs(): Promise<void> };

let latest: Registered[] = [];
let components: KubeadmCluster[] = [];
/** By the URNs of the mocks, which have only the type of a resource's nearest parent. */
let saved = new Map<string, { urn: string; outputs: Record<string, unknown> }>();

type Outputs = Record<string, object | undefined>;
type Cluster = [name: string, args: KubeadmClusterArgs, opts?: pulumi.ComponentResourceOptions];

/** The state after the last call of `register`, as if all of its steps had succeeded. */
export function registeredState(): ResourceOutputs {
    const entries = [...saved.values()].map(({ urn, outputs }) => [urn, { outputs: revealed(outputs) }]);
    return structuredClone(Object.fromEntries(entries));
}

/** Clusters from the last call of `register` that has succeeded. */
export function registeredClusters(): KubeadmCluster[] {
    return components;
}

/** Resources from the last call of `register`, even if it failed. */
export function registered(): Registered[] {
    return latest;
}

/** Registers a cluster with mocks instead of the engine and plugins, and returns the registered resources. */
export function register(...clusters: Cluster[]): Promise<Registered[]> {
    return registerWith({}, ...clusters);
}

/** Does the same. @param outputs replace those that the mocks make up, by the name of their resource */
export function registerWith(outputs: Outputs, ...clusters: Cluster[]): Promise<Registered[]> {
    return quietly(() => registerAll(clusters, outputs));
}

/** Does the same after a run that has left this state. */
export function registerAfter(state: ResourceOutputs, cluster: Cluster, outputs: Outputs = {}): Promise<Registered[]> {
    return quietly(() => registerAll([cluster], outputs, state));
}

async function quietly(work: () => Promise<Registered[]>): Promise<Registered[]> {
    const { log } = console;
    const { prepareStackTrace } = Error;
    console.log = () => {}; // each cluster prints its summary
    traceErrorsOnly(); // the SDK's traces take half of the time
    try {
        return await work();
    } finally {
        console.log = log;
        Error.prepareStackTrace = prepareStackTrace;
    }
}

/** On mocks, `stateAtOnce` returns an empty state. So it alone gets an engine that has answered already. */
function withState<Result>(state: ResourceOutputs, construct: () => Result): Result {
    const [engine, monitor] = [{}, settings.getMonitor()];
    knownStates.set(engine, state);
    const replaced = mock.method(require("@pulumi/pulumi/runtime/settings"), "getMonitor", () =>
        new Error("caller").stack?.includes("stateAtOnce") ? engine : monitor,
    );
    try {
        return construct();
    } finally {
        replaced.mock.restore();
    }
}

async function registerAll(clusters: Cluster[], outputs: Outputs, state?: ResourceOutputs): Promise<Registered[]> {
    latest = [];
    saved = new Map();
    await pulumi.runtime.setMocks({
        call: () => ({}),
        newResource: ({ type, name, inputs }) => {
            latest.push({ type, name, inputs, ...(options.get(`${type} ${name}`) as Options) });
            const pem = {
                privateKeyPem: name.endsWith("kubernetes-ca-key") ? testCa.privateKey : `${name} PRIVATE KEY`,
                certPem: parsedCertificate.test(name) ? testCa.certificate : `${name} CERTIFICATE`,
                publicKeyPem: `${name} PUBLIC KEY`,
            };
            const signed = type === "command:local:Command" ? { stdout: `${name} CERTIFICATE` } : {};
            const read = name.endsWith("-pki-source-read") ? { stdout: sealedPki(name.replace("read", "seal")) } : {};
            const clock = name.endsWith("-renewal") ? { validityEndTime: "2035-01-01T00:00:00Z" } : {};
            const base64 = Buffer.alloc(32, name).toString("base64");
            const kept = { output: inputs.input, result: `${name} RESULT`, base64 };
            const madeUp = { ...pem, certRequestPem: `${name} REQUEST`, ...signed, ...read, ...clock, ...kept };
            return { id: name, state: { ...inputs, ...madeUp, ...outputs[name] } };
        },
    });
    const options = rememberOptions();
    rememberState();
    const construct = (): KubeadmCluster[] =>
        clusters.map(([name, args, opts]) => new KubeadmCluster(name, { sshPrivateKey: privateKey, ...args }, opts));
    components = state ? withState(state, construct) : construct();
    const kubeconfigs = components.map(({ kubeconfig }) => kubeconfig);
    await Promise.all(kubeconfigs.map((output) => new Promise((resolve) => output.apply(resolve))));
    // Registrations that depend on outputs of others arrive in later turns of the event loop.
    for (let count = -1; count !== latest.length;) {
        count = latest.length;
        await waitForRPCs();
        await new Promise((resolve) => setImmediate(resolve));
    }
    return latest;
}

/** Output of the step read-pki, encrypted with the password that the mocks give this resource. */
function sealedPki(password: string): string {
    const { certificate, privateKey } = testCa;
    const pairs = ["ca", "etcd/ca", "front-proxy-ca"].flatMap((name) => [
        { path: `${name}.crt`, mode: "0600", content: certificate },
        { path: `${name}.key`, mode: "0600", content: privateKey },
    ]);
    const key = ["sa.key", "sa.pub"].map((path) => ({ path, mode: "0600", content: `${path} KEY` }));
    const args = ["enc", "-aes-256-cbc", "-pbkdf2", "-iter", "10000", "-md", "sha256", "-base64", "-A"];
    const input = deliver([...pairs, ...key]);
    return execFileSync("openssl", [...args, "-pass", `pass:${password} RESULT`], { input, encoding: "utf8" });
}

/** Records the options in the SDK's internal engine client, because mocks do not receive them. */
function rememberOptions(): Map<string, Options> {
    const options = new Map<string, Options>();
    const monitor = settings.getMonitor() as unknown as {
        registerResource(request: RegisterRequest, ...rest: unknown[]): void;
    };
    const register = monitor.registerResource.bind(monitor);
    monitor.registerResource = (request, ...rest) => {
        options.set(`${request.getType()} ${request.getName()}`, {
            ignoreChanges: request.getIgnorechangesList(),
            dependencies: [...request.getDependenciesList()].sort(),
            protect: request.getProtect(),
            parent: request.getParent(),
            request: { ...request.toObject(), object: undefined },
        });
        register(request, ...rest);
    };
    return options;
}

/** Fills `saved`. The mocks keep no outputs of components. */
function rememberState(): void {
    // biome-ignore lint/suspicious/noExplicitAny: the SDK does not declare its mock monitor
    const monitor = settings.getMonitor() as any;
    const [register, finish] = [monitor.registerResource.bind(monitor), monitor.registerResourceOutputs.bind(monitor)];
    const own = saved;
    monitor.registerResource = (request: RegisterRequest, answer) =>
        register(request, (error, response) => {
            if (response) {
                const parent = own.get(request.getParent())?.urn.split("::").slice(0, 3).join("::");
                const urn = parent ? `${parent}$${request.getType()}::${request.getName()}` : response.getUrn();
                own.set(response.getUrn(), { urn, outputs: response.getObject().toJavaScript() });
            }
            answer(error, response);
        });
    monitor.registerResourceOutputs = (request, answer) => {
        Object.assign(own.get(request.getUrn()) ?? {}, { outputs: request.getOutputs().toJavaScript() });
        finish(request, answer);
    };
}

interface RegisterRequest {
    getType(): string;
    getName(): string;
    getIgnorechangesList(): string[];
    getDependenciesList(): string[];
    getProtect(): boolean;
    getParent(): string;
    toObject(): Record<string, unknown>;
}
