// A program with the mistake that the variable MISTAKE names. With INLINE, it runs itself with the Automation API.
const { local } = require("@pulumi/command");
const pulumi = require("@pulumi/pulumi");
const { KubeadmCluster } = require("kubeadm-ha");

const never = new Promise(() => {});
const settings = require("./cluster.json");
const withWorkerAt = (host) => ({ ...settings, workers: [{ ...settings.workers[0], host }] });

const programs = {
    none: async () => void (await KubeadmCluster.create("prod", settings)),
    async cycle() {
        const [endpoint, setEndpoint] = pulumi.deferredOutput();
        const machine = new local.Command("w1", { create: "true", environment: { endpoint } });
        const cluster = await KubeadmCluster.create("prod", withWorkerAt(machine.stdout));
        setEndpoint(pulumi.output(cluster.endpoint));
    },
    address: async () => void (await KubeadmCluster.create("prod", withWorkerAt(never))),
    key: async () =>
        void new KubeadmCluster("prod", { ...settings, ssh: { port: settings.ssh.port }, sshPrivateKey: never }),
    async notAwaited() {
        // As on a busy machine, a message takes longer than the end of the program.
        const engine = pulumi.runtime.getEngine();
        const log = engine.log.bind(engine);
        engine.log = (request, done) => setTimeout(log, request.getSeverity() === 0 ? 0 : 1000, request, done);
        KubeadmCluster.create("prod", withWorkerAt(never));
    },
    beforeCluster: async () => void new KubeadmCluster("prod", await never),
    caught: () => KubeadmCluster.create("prod", withWorkerAt("")).catch(() => {}),
    async exit() {
        const address = new Promise(() => setTimeout(() => process.exit(0), 100));
        await KubeadmCluster.create("prod", withWorkerAt(address));
    },
    async secondCluster() {
        new KubeadmCluster("prod", settings);
        await KubeadmCluster.create("second", withWorkerAt(never));
    },
};

const program = programs[process.env.MISTAKE ?? "none"];
if (process.env.INLINE) {
    const { LocalWorkspace } = require("@pulumi/pulumi/automation");
    const stack = { projectName: "kubeadm-ha", stackName: process.env.INLINE, program };
    LocalWorkspace.selectStack(stack, { workDir: __dirname })
        .then((selected) => selected.up())
        .catch(({ message }) => {
            console.error(message);
            process.exit(1);
        });
}
module.exports = program;
