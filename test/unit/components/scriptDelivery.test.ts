import { strict as assert } from "node:assert";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { HostRunner } from "../../../components/ssh/hostRunner";
import { installScripts } from "../../../components/ssh/hostScripts";
import { ScriptDelivery } from "../../../components/ssh/scriptDelivery";
import { CommandFailed } from "../../../components/ssh/sshClient";
import { withStoredScripts } from "../../../components/ssh/storedScripts";

describe("the delivery of the scripts", () => {
    const { run } = HostRunner.prototype;
    const { warn } = pulumi.log;
    let warnings: string[];
    beforeEach(() => {
        warnings = [];
        require("@pulumi/pulumi/log").warn = async (words) => void warnings.push(words);
    });
    afterEach(() => {
        HostRunner.prototype.run = run;
        require("@pulumi/pulumi/log").warn = warn;
    });

    const whole = `${installScripts}\nARCHIVE\n#last\n`;
    const stored = withStoredScripts(whole, "prepare");
    const work = { mayConnect: true, mayFollow: async () => true };
    const deliveryAfter = (saved?) =>
        new ScriptDelivery(
            Promise.resolve(() => saved),
            work,
        );
    const step = (more = {}) => ({
        name: "c-m1-host",
        script: "prepare",
        connection: { host: "m1" },
        elevation: { how: "root" },
        attempt: { number: 1, isSaved: async () => true },
        opts: {},
        ...more,
    });

    it("logs in to ten hosts at a time", async () => {
        let [open, most] = [0, 0];
        HostRunner.prototype.run = async () => {
            most = Math.max(most, ++open);
            await nextTurn();
            open--;
        };
        const delivery = deliveryAfter();
        const all = await Promise.all(Array.from({ length: 25 }, () => delivery.stdinOf(step(), whole)));
        assert.deepEqual([most, [...new Set(all)]], [10, [stored.stdin]]);
    });

    it("tries again only on a machine that boots", async () => {
        const limits = [];
        HostRunner.prototype.run = async ({ dialErrorLimit }) => void limits.push(dialErrorLimit > 0);
        await deliveryAfter().stdinOf(step(), whole);
        await deliveryAfter().stdinOf(step({ isBooting: Promise.resolve(true) }), whole);
        assert.deepEqual(limits, [false, true]);
    });

    it("leaves the scripts to the step if a host at another address cannot store them", async () => {
        HostRunner.prototype.run = () => Promise.reject(new Error("refused"));
        const delivery = deliveryAfter({ stdin: stored.stdin, connection: { host: "m1" } });
        assert.equal(await delivery.stdinOf(step(), whole), stored.stdin);
        assert.deepEqual(warnings, []);
        assert.equal(await delivery.stdinOf(step({ connection: { host: "m2" } }), whole), whole);
        assert.match(warnings.join(), /could not be stored on the host before c-m1-host.*: refused$/);
    });

    it("does not blame the password, or leave the scripts to the step, if sudo logs its input", async () => {
        HostRunner.prototype.run = () => Promise.reject(new CommandFailed("sudo logs its input, so …"));
        for (const elevation of [{ how: "passwordless" }, { how: "password", password: "right" }]) {
            const refusal = /c-m1-host did not run on m1: sudo logs its input, so …$/;
            await assert.rejects(deliveryAfter().stdinOf(step({ elevation }), whole), refusal);
        }
    });

    it("keeps the step from trying a password again that sudo has refused", async () => {
        const withPassword = step({ elevation: { how: "password", password: "wrong" } });
        const failAfter = (stdout) => {
            HostRunner.prototype.run = async (_to, _command, _stdin, { read }) => {
                read(stdout);
                throw new CommandFailed("no");
            };
            return deliveryAfter().stdinOf(withPassword, whole);
        };
        const error = await failAfter("").catch((thrown) => thrown);
        error.message = `error serializing property "stdin": ${error.message}`; // as the SDK does
        assert.match(error.message, /^c-m1-host did not run, because sudo has failed on m1: no\n {2}what to do/);
        assert.equal(await failAfter(`${stored.store.firstLine}\n`), whole);
    });
});
