// A program that creates a machine for each host in the stack file. machines.ts writes machines.json.
const { local } = require("@pulumi/command");
const pulumi = require("@pulumi/pulumi");
const { KubeadmCluster } = require("kubeadm-ha");
const { commands, images, withInstance, replacement, resources, withFailingApplication } = require("./machines.json");

/** Without `replacement`, a new image gives it a new disk, and it keeps its address and host key, as in OpenStack. */
function machine({ name = "lb", ...entry }) {
    if (resources?.[name] === null) {
        return { ...entry, name };
    }
    const environment = { NAME: name, ADDRESS: entry.host, IMAGE: images[name] ?? "a" };
    const options = replacement && { replaceOnChanges: ["*"], deleteBeforeReplace: replacement === "deletes first" };
    const { stdout } = new local.Command(resources?.[name] ?? name, { ...commands, environment }, options);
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
    if (withFailingApplication) {
        new local.Command("application", { create: "false", triggers: [cluster.kubernetesVersion] });
    }
    return { kubeconfig: cluster.kubeconfig };
};
