// A program that creates a machine for each host in the stack file. machines.ts writes machines.json.
const { local } = require("@pulumi/command");
const pulumi = require("@pulumi/pulumi");
const { KubeadmCluster } = require("kubeadm-ha");
const { commands, images, withInstance, replacement, resources, failing = [], isHurried } = require("./machines.json");

if (isHurried) {
    const [now, start] = [Date.now, Date.now()];
    Date.now = () => start + (now() - start) * 100;
}

/** Without `replacement`, a new image gives it a new disk, and it keeps its address and host key, as in OpenStack. */
function machine({ name = "lb", ...entry }) {
    const resource = resources?.[name] ?? name;
    const environment = { NAME: resource, ADDRESS: entry.host, IMAGE: images[resource] ?? "a" };
    const failure = failing.includes(name) && { create: "false", update: "false" };
    const options = replacement && { replaceOnChanges: ["*"], deleteBeforeReplace: replacement === "deletes first" };
    const { stdout } = new local.Command(resource, { ...commands, ...failure, environment }, options);
    const late = (value) => stdout.apply(() => value);
    return { ...entry, name, ...(withInstance ? { instance: late(environment.IMAGE) } : { host: late(entry.host) }) };
}

module.exports = async () => {
    const settings = new pulumi.Config().requireObject("cluster");
    const cluster = await KubeadmCluster.create("prod", {
        ...settings,
        loadBalancer: machine(settings.loadBalancer),
        masters: settings.masters.map(machine),
        workers: settings.workers.map(machine),
    });
    if (failing.includes("application")) {
        new local.Command("application", { create: "false", triggers: [cluster.kubernetesVersion] });
    }
    return { kubeconfig: cluster.kubeconfig };
};
