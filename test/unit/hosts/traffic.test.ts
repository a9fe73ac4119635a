import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

/** Simulates the time, the API server, the step that runs at the same time, and the kernel's packet filter rules. */
const world = `
    sleep() { second=$((second + 1)) SECONDS=$((SECONDS + 1)); }
    api_server_ready() { [ "\${answers:second:1}" = + ] || { [ "\${answers:second:1}" = s ] && [ "\${1:-2}" -gt 3 ]; }; }
    kill() { [ "$second" -lt "\${#answers}" ]; }
    api_server_listens() { false; }
    run() { "$@"; }
    nft() {
      case $1 in
        --file) rule=there && echo "$second closed" ;;
        list) [ "$rule" = there ] ;;
        delete) rule=gone && echo "$second open" ;;
      esac
    }`;

describe("new API connections while a step restarts the API server", () => {
    const host = new HostFolder();
    after(() => host.remove());

    it("are accepted until the API server stops, then blocked until it is ready again", () => {
        assert.deepEqual(guarded("++----------++"), ["7 closed", "12 open"]);
    });

    it("are not blocked after a brief failure", () => assert.deepEqual(guarded("++---++---++"), []));

    it("are not blocked while the API server is only slow", () => assert.deepEqual(guarded("+ssssssss+"), []));

    it("are accepted again when the step ends, even if the API server is not ready", () => {
        assert.deepEqual(guarded("+---------"), ["6 closed", "10 open"]);
    });

    for (const [when, setting] of [
        ["while its guard sets the rule", "(touch begun; sleep 0.5; touch rule done)"],
        ["after its guard has died", "trap - EXIT; touch rule done begun; exit"],
    ]) {
        it(`are accepted again if the step ends ${when}`, () => {
            const script = `cd ${host.path}; rm -f begun rule done
                api_server_ready() { SECONDS=$((SECONDS + 10)) && false; }
                run() { "$@"; }
                nft() {
                  case $1 in
                    --file) ${setting} ;;
                    list) [ -e rule ] ;;
                    delete) rm rule ;;
                  esac
                }
                start_guard
                until [ -e begun ]; do sleep 0.01; done
                end_guard
                until [ -e done ]; do sleep 0.01; done
                if [ -e rule ]; then echo closed; else echo open; fi`;
            assert.equal(host.run(["control-plane/traffic"], script).stdout, "open\n");
        });
    }

    it("are accepted again after an interrupted step", () => {
        assert.deepEqual(guarded("+++", "there"), ["0 open"]);
    });

    it("are accepted as soon as it is ready, although it is asked only once a second while its port is closed", () => {
        const script = `rule=gone second=0 tick=0; ${world}
            unset SECONDS; SECONDS=0
            sleep() { tick=$((tick + 1)); SECONDS=$((tick / 20)) second=$tick; }
            kill() { [ "$tick" -lt 220 ]; }
            api_server_listens() { [ "$tick" -ge 207 ]; }
            api_server_ready() { [ "$rule" = gone ] || echo asked; api_server_listens; }
            (guard_api_server)`;
        assert.match(host.run(["control-plane/traffic"], script).stdout, /^120 closed\n(asked\n){6}207 open\n$/);
    });

    /**
     * Times in seconds at which the rule was set and removed.
     * @param answers of the API server, one per second: "+" means ready, and "s" ready after three seconds
     */
    function guarded(answers: string, rule = "gone"): string[] {
        const script = `answers=${answers} rule=${rule} second=0; ${world}
            (guard_api_server)`;
        const { stdout, stderr } = host.run(["control-plane/traffic"], script);
        assert.equal(stderr, "");
        return stdout.split("\n").filter(Boolean);
    }
});
