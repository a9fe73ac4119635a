import type { ClusterConfig } from "../../../config/schema/cluster";
import { addPlugin, installed } from "./projects";
import { TestStack } from "./stack";
import { StandInHosts } from "./standInHosts";

/** Stack with simulated hosts, to see what the engine plans for a change of the configuration. */
export class StandInCluster {
    private constructor(
        readonly hosts: StandInHosts,
        readonly stack: TestStack,
    ) {}

    /** @param program folder of the Pulumi program in a clone. Default: the installed package, with its plugin. */
    static async start(name: string, program = installed, port?: number): Promise<StandInCluster> {
        const stack = new TestStack(name, program);
        if (program === installed) {
            addPlugin(stack.folder);
        }
        // Saving the state after each resource is most of the engine's work, and matters only if the engine is killed.
        stack.variables.PULUMI_SKIP_CHECKPOINTS = "true";
        return new StandInCluster(await StandInHosts.start(port), stack);
    }

    /** Configuration with masters m1… and workers w1… on loopback addresses. */
    config(changes: Partial<ClusterConfig> = {}, masters = ["m1", "m2", "m3"], workers = ["w1"]): ClusterConfig {
        const { hostKey, port } = this.hosts;
        const host = (name: string, address: string) => ({ name, host: address, hostKey });
        return {
            kubernetesVersion: "1.37.2",
            ssh: { port, privateKeyFile: this.hosts.privateKeyFile() },
            loadBalancer: host("lb", "127.0.0.10"),
            masters: masters.map((name) => host(name, `127.0.0.1${name.slice(1)}`)),
            workers: workers.map((name) => host(name, `127.0.0.2${name.slice(1)}`)),
            network: { cni: "none" },
            protect: false,
            ...changes,
        };
    }

    configure(config: ClusterConfig, masterCount?: number): void {
        this.stack.configure({ cluster: config, masterCount });
    }

    remove(): void {
        this.stack.remove();
        this.hosts.stop();
    }
}
