import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../config/schema/cluster";
import { ensure } from "../toolchain/ensure";
import { pieceFolder } from "../toolchain/locate";
import type { Lab } from "./lab";

/** An S3 server on a lab host. It checks the signatures of requests. */
export class S3Server {
    readonly secretAccessKey = "a secret for tests";
    private readonly bucket = "/srv/s3/snapshots";

    private constructor(
        private readonly lab: Lab,
        private readonly host: string,
    ) {}

    static async start(lab: Lab, host: string): Promise<S3Server> {
        await ensure("versitygw");
        const server = new S3Server(lab, host);
        const program = readFileSync(join(pieceFolder("versitygw"), "bin", "versitygw")).toString("base64");
        await lab.ssh(host, "base64 -d >/usr/local/bin/versitygw && chmod 755 /usr/local/bin/versitygw", {
            stdin: program,
        });
        await lab.ssh(
            host,
            `mkdir -p ${server.bucket} /srv/metadata
            systemd-run --unit s3 --setenv ROOT_ACCESS_KEY=tests --setenv 'ROOT_SECRET_KEY=${server.secretAccessKey}' \\
                versitygw --port :7070 posix --sidecar /srv/metadata /srv/s3`,
        );
        return server;
    }

    get settings(): NonNullable<ClusterConfig["snapshots"]>["s3"] {
        const { address } = this.lab.host(this.host);
        return { endpoint: `http://${address}:7070`, bucket: "snapshots", accessKeyId: "tests" };
    }

    /** Runs a command in the folder of the bucket. */
    async inBucket(command: string): Promise<string> {
        return (await this.lab.ssh(this.host, `cd ${this.bucket} && ${command}`)).stdout.trim();
    }
}
