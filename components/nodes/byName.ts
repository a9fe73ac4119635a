/** Sorts hosts by name, so that the order of the configuration's lists has no effect. */
export function byName<T extends { config: { name: string } }>(hosts: T[]): T[] {
    return [...hosts].sort((one, other) => one.config.name.localeCompare(other.config.name, "en"));
}

export function keyedByName<Host extends { config: { name: string } }>(hosts: Host[]): Record<string, Host> {
    return Object.fromEntries(hosts.map((host) => [host.config.name, host]));
}
