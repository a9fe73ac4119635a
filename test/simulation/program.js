// The user's program in a story: a machine for each host of the stack file, and the cluster on them.
const { local } = require("@pulumi/command");
const pulumi = require("@pulumi/pulumi");

pulumi.runtime.registerStackTransformation(({ type, props, opts }) => {
    const once = (connection) => ({ ...connection, dialErrorLimit: 1 });
    const isRemote = type === "command:remote:Command";
    return isRemote
        ? { props: { ...props, connection: pulumi.output(props.connection).apply(once) }, opts }
        : undefined;
});

// The SDK sends the engine a dozen lines of debugging for each resource.
require("@pulumi/pulumi/log").debug = async () => {};

const { KubeadmCluster } = require("kubeadm-ha");

/**
 * A new image gives a machine a new disk, and it keeps its address and its host key, as in OpenStack. With `isDisposable`, Pulumi
 * deletes the machine and creates another, as in most clouds, and the host has no `instance`.
 */
function withMachine({ machine, image, isDisposable, ...entry }) {
    const words = (verb) => `Words: ${verb} ${machine} ${entry.host} ${image}`;
    const call = (verb) => `curl --silent --show-error --fail --header '${words(verb)}' "$SIMULATION/machine"`;
    const commands = { create: call("create"), update: call("rebuild"), delete: call("delete") };
    const host = machine === process.env.STALLED_HOST ? new Promise(() => {}) : entry.host;
    if (isDisposable) {
        const { id } = new local.Command(machine, { ...commands, triggers: [image] }, { deleteBeforeReplace: true });
        return { ...entry, host: id.apply(() => host) };
    }
    return { ...entry, host, instance: new local.Command(machine, commands).stdout };
}

/** The component, as a program in another language registers it. */
class ThroughPlugin extends pulumi.ComponentResource {
    constructor(name, args) {
        super("kubeadm-ha:index:Cluster", name, { kubeconfig: undefined, ...args }, {}, true);
    }

    static create(name, args) {
        return new ThroughPlugin(name, args);
    }
}

module.exports = async () => {
    const config = new pulumi.Config();
    // Not "cluster", which the commands would read as their own settings.
    const settings = config.requireObject("machines");
    const cluster = await (config.getBoolean("throughPlugin") ? ThroughPlugin : KubeadmCluster).create("prod", {
        ...settings,
        loadBalancers: settings.loadBalancers.map(withMachine),
        masters: settings.masters.map(withMachine),
        workers: settings.workers.map(withMachine),
    });
    return { kubeconfig: cluster.kubeconfig };
};
