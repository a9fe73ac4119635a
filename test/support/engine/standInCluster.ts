import type { ClusterConfig } from "../../../config/schema/cluster";
import { TestStack } from "./stack";
import { StandInHosts } from "./standInHosts";

/** Stack with simulated hosts, to see what the engine plans for a change of the configuration. */
export class StandInCluster {
    private constructor(
        readonly hosts: StandInHosts,
        readonly stack: TestStack,
    ) {}

    /** @param program folder of the Pulumi program in the project */
    static async start(name: string, program?: string, port?: number): Promise<StandInCluster> {
        return new StandInCluster(await StandInHosts.start(port), new TestStack(name, program));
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
