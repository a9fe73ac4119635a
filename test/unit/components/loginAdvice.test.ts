import { strict as assert } from "node:assert";
import { adviceOn } from "../../../components/ssh/loginFailure";

describe("the advice on a host without a route", () => {
    for (const reason of ["connect EHOSTUNREACH 192.0.2.11:22", "ssh: connect to host m1 port 22: No route to host"]) {
        it(`names the permission that a terminal needs, only on macOS: ${reason}`, () => {
            assert.match(adviceOn(reason, "darwin"), /Local Network/);
            assert.equal(adviceOn(reason, "linux"), "");
        });
    }
});
