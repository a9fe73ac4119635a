import { strict as assert } from "node:assert";
import { longIf } from "../long";
import { type Format, formatNames, formats, isAtLeast, type Runner } from "./formats";
import { nameOf, RichStack, type RichState } from "./richStack";
import { shapes, type Variant } from "./shapes";
import { postponeRenewals, type Resource, readStateFile, type State } from "./stateFile";

/** Steps that change a host's membership or wipe it, and those that begin an adoption. */
const drasticSteps = /^(found|join|leave|reset|remove|forget|adopt|inspect|read-pki)/;

const encryptionKey = "release-encryption-key";

type Keys = Record<string, string>;

/** CI has each shape of the newest format with each runner, and one state of each earlier format. Shapes and runners take turns. */
function isInCi({ format, shape, runner }: Variant): boolean {
    const { runners }: Format = formats[format];
    const turn = formatNames.indexOf(format);
    const isChosen = shape === shapes[turn % shapes.length] && runner === runners[turn % runners.length];
    return isChosen || format === formatNames.at(-1);
}

/** Tests the first `pulumi up` on the recorded states of a runner, with the settings that it was recorded with. */
export function describeUpdates(runner: Runner): void {
    describe(`the update of a recorded state with runner: ${runner}`, function () {
        this.timeout(600_000);

        let cluster: RichStack;
        beforeEach(() => {
            cluster = new RichStack();
        });
        afterEach(() => cluster.remove());

        for (const format of formatNames.filter((one) => (formats[one] as Format).runners.includes(runner))) {
            for (const shape of shapes) {
                const variant = { format, shape, runner };
                it(`${format}, ${shape}: keeps hosts, keys and add-ons, and plans no further changes${longIf(!isInCi(variant))}`, () =>
                    assertUpdate(cluster, variant));
            }
        }
    });
}

async function assertUpdate(cluster: RichStack, variant: Variant): Promise<void> {
    const { state, settings, ...surroundings } = readStateFile<RichState>(nameOf(variant));
    postponeRenewals(state);
    await cluster.start(variant, surroundings);
    cluster.configure(settings);
    cluster.stack.import(JSON.stringify(state));
    const objects = objectsOf(cluster, variant);
    if (variant.shape === "own-cas") {
        assert.match(objects.join(), /DaemonSet kube-flannel/);
    }

    const before = keysOf(state);
    let { output } = cluster.stack.upOrThrow();
    let after = keysOf(cluster.state());
    if (after[encryptionKey] && !before[encryptionKey]) {
        // The first run has added the key, and the second one uses it.
        output += cluster.stack.upOrThrow().output;
        after = keysOf(cluster.state());
    }

    const steps = cluster.hosts.commands().flatMap((command) => /(?<=\/step )[a-z-]+/.exec(command) ?? []);
    assert.deepEqual(
        steps.filter((step) => drasticSteps.test(step)),
        [],
    );

    assertSameKeys(before, after, variant);

    assert.doesNotMatch(output, /kubernetes:\S+ \S+ (delet|replac)/);
    const remaining = objectsOf(cluster, variant);
    assert.deepEqual(
        objects.filter((object) => !remaining.includes(object)),
        [],
        "objects are lost",
    );

    assert.deepEqual(cluster.stack.plan(), []);
}

function assertSameKeys(before: Keys, after: Keys, { format, shape }: Variant): void {
    const mayBeNew = [encryptionKey, ...(format === "0.1.0" ? ["release-id"] : [])];
    // Only 0.1.0 has stored the identities of steps for a CA whose key it had. The program now issues them in each run.
    const mayGo = (name: string) => format === "0.1.0" && shape !== "own-cas" && /-pki-(m\d|observer)-key$/.test(name);
    const differences = Object.keys({ ...before, ...after }).filter((name) => {
        const isExpected = before[name] ? !after[name] && mayGo(name) : mayBeNew.includes(name);
        return before[name] !== after[name] && !isExpected;
    });
    assert.ok(before["release-pki-admin-key"]);
    assert.deepEqual(differences, [], "keys are new, changed or gone");
}

/** Keys, CAs, passwords and the cluster id, by the names of their resources. */
function keysOf({ deployment }: State): Keys {
    const values = deployment.resources.map((one) => [one.urn.split("::").at(-1), JSON.stringify(keyIn(one))]);
    return Object.fromEntries(values.filter(([, value]) => value));
}

function keyIn({ urn, type, outputs = {} }: Resource): unknown {
    if (type === "pulumi:pulumi:Stack") {
        // Only the kubeconfig shows the CA of every kind of PKI.
        return (
            /certificate-authority-data\W+\w[\w+/]+/.exec(JSON.stringify(outputs.kubeconfig))?.[0] ??
            assert.fail("no CA in the kubeconfig")
        );
    }
    if (urn.endsWith("-pki-source")) {
        return /U2FsdGVk[\w+/]+/.exec(JSON.stringify(outputs))?.[0] ?? assert.fail("no sealed PKI");
    }
    if (type.startsWith("random:")) {
        return outputs.result ?? outputs.hex;
    }
    return outputs.isCaCertificate ? outputs.certPem : outputs.publicKeyPem;
}

/** The objects of the network and the add-ons. One that is replaced gets another UID. */
function objectsOf({ apiServer }: RichStack, { format }: Variant): string[] {
    const listed = isAtLeast(format, "0.3.0") ? ",secrets,customresourcedefinitions,samples" : "";
    const kinds = `nodes,namespaces,clusterroles,clusterrolebindings,serviceaccounts,configmaps,daemonsets${listed}`;
    const columns = "K:.kind,N:.metadata.name,U:.metadata.uid,D:.metadata.deletionTimestamp";
    const lines = apiServer?.kubectl(`get ${kinds} --all-namespaces --no-headers --output custom-columns=${columns}`);
    return lines?.replaceAll(/ +/g, " ").trim().split("\n") ?? [];
}
