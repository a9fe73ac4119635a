import type { ClusterConfig } from "../../config/schema/cluster";

/**
 * Until 0.6.0, the configuration in a state can have `drift`, which the schema refuses. Its HostState resources need no
 * code: the plugin treats them as steps without a `delete`, so it reads and deletes them without a connection.
 */
export function withoutDrift({ drift: _, ...config }: ClusterConfig): ClusterConfig {
    return config;
}
