import { strict as assert } from "node:assert";
import { longIf } from "../support/long";
import {
    assertNames,
    assertNothingUndone,
    cluster,
    configure,
    describeMistakes,
    edit,
    fails,
    forGroups,
    forget,
    hosts,
    isKey,
    nameComponent,
    olderState,
    succeeds,
    twice,
    urns,
    withOption,
} from "./slip";

const isRefused = (urn) => urn.endsWith("-deletion-guard");

describeMistakes("mistakes in Pulumi commands", () => {
    const replacements = {
        "--replace": (chosen) => withOption("--replace", chosen),
        "state taint": (chosen) => {
            succeeds("state", "taint", ...chosen);
            return [];
        },
    };
    for (const [command, prepare] of Object.entries(replacements)) {
        it(`${command} of a step, record or certificate undoes nothing${longIf(command !== "--replace")}`, () =>
            forGroups(
                (urn) => !isKey(urn) && !isRefused(urn),
                (chosen) => {
                    const options = prepare(chosen);
                    twice(() => succeeds("up", ...options));
                },
            ));

        it(`${command} of the deletion guard is refused${longIf(command !== "--replace")}`, () =>
            forGroups(isRefused, (chosen) => {
                const options = prepare(chosen);
                twice(() => fails(/what to do: .*without --replace.*untaint/, "up", ...options));
                succeeds("state", "untaint", ...chosen);
                succeeds("up");
            }));

        it(`${command} of a CA, a key or the id is refused in the preview${longIf(command !== "--replace")}`, () =>
            forGroups(isKey, (chosen) =>
                assertNames(chosen, fails(/without --replace/, "preview", ...prepare(chosen))),
            ));
    }

    it("runs a replaced step again, and undoes nothing if the old record is left over for a later run", () => {
        hosts[2].write("scripts/steps/maintain.sh", "exit 1");
        fails(/slip-m1-node/, "up", "--replace", "**-m1-*");
        assert.match(hosts[2].read("ran"), /prepare/);
        assert.match(cluster.stack.export(), /"delete": true/);
        hosts[2].write("scripts/steps/maintain.sh", "");
        succeeds("up");
        assert.doesNotMatch(cluster.stack.export(), /"delete": true/);
        assertNothingUndone();
    });

    it("refuses --replace '**', and asks no host about a key that was replaced without a preview @long", () => {
        const state = cluster.stack.export();
        assertNames(urns.filter(isKey), fails(/without --replace/, "preview", "--replace", "**"));
        const connections = cluster.hosts.connections();
        fails(/stack import/, "up", "--replace", "**-snapshot-key");
        fails(/stack import/, "up");
        assert.equal(cluster.hosts.connections(), connections);
        twice(() => fails(/stack import|another cluster/, "up", "--replace", "**"));
        cluster.stack.import(state);
        assert.deepEqual(cluster.stack.plan(), []);
        assertNothingUndone();
    });

    it("creates a step or certificate again after state delete @long", () =>
        forGroups(
            (urn) => !isKey(urn),
            (chosen) => {
                forget(chosen);
                twice(() => succeeds("up"));
            },
        ));

    it("refuses a new CA, key or id after state delete @long", () =>
        forGroups(isKey, (chosen) => {
            forget(chosen);
            twice(() => assertNames(chosen, fails(/stack import/, "up")));
        }));

    it("continues from an older state", () => {
        cluster.stack.import(olderState);
        twice(() => succeeds("up"));
        assertNothingUndone();
    });

    it("refuses a component that is renamed without an alias, until that is undone @long", () => {
        nameComponent("renamed");
        twice(() => fails(/belongs to the cluster slip .* renamed the component/, "up"));
        fails(/renamed the component/, "up", "--continue-on-error");
        nameComponent("slip");
        succeeds("up");
        assertNothingUndone();
    });

    it("refuses to give a host's name another role", () => {
        const w1 = { name: "w1", host: "127.0.0.21", hostKey: cluster.hosts.hostKey };
        configure({ workers: [], loadBalancers: [{ ...w1, name: "lb", host: "127.0.0.9" }, w1] });
        fails(/w1 has the role worker/, "preview");
    });

    it("refuses a renamed project @long", () => {
        edit("Pulumi.yaml", /^name: kubeadm-ha/m, "name: renamed");
        fails(/no stack named/, "up");
        assert.equal(cluster.stack.pulumi(["stack", "init"]).status, 0);
        configure();
        edit("Pulumi.slip.yaml", /kubeadm-ha:/g, "renamed:");
        twice(() => fails(/renamed the component or the project/, "up"));
        succeeds("destroy");
        assertNothingUndone();
    });

    it("refuses a state of a newer format in the preview", () => {
        cluster.stack.import(cluster.stack.export().replace(/"format": \d+/, '"format": 999'));
        fails(/A newer version of kubeadm-ha has written this stack's state/, "preview");
    });
});
