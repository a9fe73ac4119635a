import type { KeyFolder } from "./keyFolder";
import { LoopbackSshd } from "./loopbackSshd";

/**
 * An sshd on loopback that runs each command in namespaces of its own: without a network, and with small file systems in
 * memory in place of the folders that the scripts write to. So a test can fill them, and this machine stays as it is.
 */
export class TroubledHost {
    private constructor(
        readonly sshd: LoopbackSshd,
        private readonly keys: KeyFolder,
    ) {}

    static async start(keys: KeyFolder): Promise<TroubledHost> {
        const script = keys.file(
            "troubled.sh",
            `set -e
trouble=$(cat ${keys.path("trouble")})
for folder in /tmp /run /dev/shm /var/lib /var/log /usr/local /etc/logrotate.d; do
  [ ! -d $folder ] || mount -t tmpfs -o size=4m tmpfs $folder
done
mkdir /usr/local/sbin /var/lib/kubeadm-ha
export PATH=/usr/local/sbin:$PATH
fill() { for folder; do head -c 5m /dev/zero >$folder/filler 2>/dev/null || true; done; }
remount() { option=$1; shift; for folder; do mount -o remount,$option $folder; done; }
program() { printf '#!/bin/sh\\n%s\\n' "$2" >/usr/local/sbin/$1 && chmod +x /usr/local/sbin/$1; }
eval "$trouble"
exec sh -c "$SSH_ORIGINAL_COMMAND"
`,
        );
        return new TroubledHost(
            await LoopbackSshd.start(keys, `ForceCommand unshare --mount --net sh ${script}`),
            keys,
        );
    }

    /** @param commands run before each command. They can use `fill FOLDER…`, `remount OPTION FOLDER…` and `program NAME TEXT` */
    has(commands: string): void {
        this.keys.file("trouble", commands);
    }
}
