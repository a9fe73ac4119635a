import { existsSync } from "node:fs";

/** Where this machine has its cgroup2 tree: beside the controllers of cgroup v1, or in their place. */
export function cgroup2Root(): string {
    return existsSync("/sys/fs/cgroup/unified") ? "/sys/fs/cgroup/unified" : "/sys/fs/cgroup";
}
