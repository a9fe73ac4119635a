import { strict as assert } from "node:assert";
import { X509Certificate } from "node:crypto";
import { filesIn } from "../../../components/hostFiles/delivery";
import { revealed } from "../../../components/pulumi/markedSecrets";
import { planCluster } from "../../../config/clusterPlan";
import { endOfLogin } from "../../../config/schema/users";
import { externalCa, smallCluster } from "../../support/configs/examples";
import { registerAfter, registeredState } from "../../support/engine/register";

describe("users", () => {
    const deploy = { name: "deploy", role: "edit", namespaces: ["shop", "web"], until: "2030-06-30" };
    const onCall = { name: "on-call", role: "view" };

    /** Runs the program once for each list, and returns what the last run has registered. */
    async function afterRuns(...lists) {
        let [state, resources] = [{}, []];
        for (const users of lists) {
            resources = await registerAfter(state, ["prod", smallCluster({ users })]);
            state = registeredState();
        }
        const inputs = (name) => revealed(resources.find((one) => one.name === `prod-${name}`)?.inputs);
        const file = (step, name) => filesIn(inputs(step).stdin).find(({ path }) => path.endsWith(name))?.content;
        const certificates = (inputs("user-kubeconfigs")?.input ?? []).map(({ name, text }) => {
            const data = JSON.parse(text).users[0].user["client-certificate-data"];
            return [name, new X509Certificate(atob(data))];
        });
        return { resources, file, certificates: Object.fromEntries(certificates) };
    }

    it("get a certificate with their name and end, and bindings for its group alone", async () => {
        const { certificates, file } = await afterRuns([deploy, onCall]);
        const { subject, validToDate } = certificates.deploy;
        const [, group] = /^O=(kubeadm-ha:login-.*)\nCN=deploy$/.exec(subject);
        assert.equal(validToDate.toISOString(), "2030-06-30T23:59:59.000Z");
        const { items } = JSON.parse(file("user-bindings", "users.json"));
        assert.deepEqual(
            items.map(({ kind, metadata, roleRef, subjects }) => [
                kind,
                metadata.namespace,
                roleRef.name,
                subjects[0].name === group,
            ]),
            [
                ["RoleBinding", "shop", "edit", true],
                ["RoleBinding", "web", "edit", true],
                ["ClusterRoleBinding", undefined, "view", false],
            ],
        );
        const labels = items.map(({ metadata }) => `${metadata.labels["kubeadm-ha/login"]}\n`);
        assert.equal(file("access", "kept-logins"), [...new Set(labels)].join(""));
        const ids = items.map(({ metadata }) => `${metadata.labels["kubeadm-ha/binding"]}\n`);
        assert.equal(file("user-bindings", "kept-bindings"), ids.join(""));
    });

    it("keep their kubeconfig when the order, the role or others change", async () => {
        const first = await afterRuns([deploy, onCall]);
        const later = await afterRuns(
            [deploy, onCall],
            [{ name: "new", role: "view" }, onCall, { ...deploy, role: "admin" }],
        );
        assert.equal(later.certificates.deploy.toString(), first.certificates.deploy.toString());
    });

    it("keep their rights until those of a new role are granted, which may fail", async () => {
        const [before, typo] = [await afterRuns([onCall]), await afterRuns([onCall], [{ ...onCall, role: "veiw" }])];
        const inputs = ({ resources }) => resources.find(({ name }) => name === "prod-access").inputs;
        assert.deepEqual(inputs(typo), inputs(before));
    });

    it("start in their first namespace, because they may have no rights in the default one", async () => {
        const { resources } = await afterRuns([deploy, onCall]);
        const { input } = revealed(resources.find(({ name }) => name === "prod-user-kubeconfigs").inputs);
        const namespaces = input.map(({ text }) => JSON.parse(text).contexts[0].context.namespace);
        assert.deepEqual(namespaces, [deploy.namespaces[0], undefined]);
    });

    it("lose their saved kubeconfig before any step can fail", async () => {
        const { resources } = await afterRuns([deploy], []);
        const { inputs, dependencies } = resources.find(({ name }) => name === "prod-user-kubeconfigs");
        assert.deepEqual(revealed(inputs).input, []);
        assert.doesNotMatch(dependencies.join(), /Command|HostStep/);
    });

    it("get another group if they return, or get another end", async () => {
        const subjects = [];
        for (const lists of [[], [[], [deploy]], [[{ ...deploy, until: "2029-01-01" }]]]) {
            subjects.push((await afterRuns([deploy], ...lists)).certificates.deploy.subject);
        }
        assert.ok(!subjects.slice(1).includes(subjects[0]), subjects.join());
        assert.equal((await afterRuns([deploy], [])).file("access", "kept-logins"), undefined);
    });

    it("change no step of a host", async () => {
        const [without, withUsers] = [await afterRuns([], []), await afterRuns([], [deploy])].map(({ resources }) =>
            resources.filter(({ name }) => /-(host|node|stage)$/.test(name)).map(({ name, inputs }) => [name, inputs]),
        );
        assert.ok(without.length > 2);
        assert.deepEqual(Object.fromEntries(withUsers), Object.fromEntries(without));
    });

    it("end at the same time however the date is written", () => {
        for (const until of ["2027-06-30", "2027-06-30 00:00:00 +0000 UTC"]) {
            assert.equal(endOfLogin(until).toISOString(), "2027-06-30T23:59:59.000Z");
            assert.deepEqual(planCluster(smallCluster({ users: [{ ...onCall, until }] })).warnings, []);
        }
        for (const until of ["2027-06-30T20:00:00+02:00", "2027-06-30 20:00:00 +0200 +0200"]) {
            assert.equal(endOfLogin(until).toISOString(), "2027-06-30T18:00:00.000Z");
        }
    });

    it("end at a time that is midnight in UTC", () => {
        assert.equal(endOfLogin("2027-07-01T02:00:00+02:00").toISOString(), "2027-07-01T00:00:00.000Z");
    });

    it("are refused with a reserved or repeated name, a wrong date, or own CAs", () => {
        const refused = (users, message, more = {}) =>
            assert.throws(() => planCluster(smallCluster({ users, ...more })), message);
        for (const name of ["system:admin", "system:node:m1", "kubernetes-admin", "kube-apiserver-kubelet-client"]) {
            refused([{ ...onCall, name }], /users\[0\].name.*is reserved/s);
        }
        refused([{ ...onCall, name: "../x" }], /is not a name/);
        refused([onCall, onCall], /is also the name of cluster.users\[0\]/);
        refused([{ ...onCall, namespaces: [] }], /namespaces/);
        for (const until of ["2027-02-30", "30.06.2027", "2027-06-30T18:00:00"]) {
            refused([{ ...onCall, until }], /is neither a date/);
        }
        refused([onCall], /needs the key of the cluster's CA/, { pki: { external: externalCa } });
    });
});
