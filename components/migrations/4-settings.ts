import type { ClusterConfig } from "../../config/schema/cluster";

/**
 * Until 0.6.0, the configuration in a state can have `drift`, and `all` in `ignorePreflightErrors`, which the schema refuses.
 * The HostState resources of `drift` need no code: the plugin treats them as steps without a `delete`, so it reads and deletes them
 * without a connection.
 */
export function withoutDroppedSettings({ drift: _, ...config }: ClusterConfig): ClusterConfig {
    return JSON.parse(JSON.stringify(config), (key, value) =>
        key === "ignorePreflightErrors" ? (value as string[]).filter((name) => name.toLowerCase() !== "all") : value,
    );
}
