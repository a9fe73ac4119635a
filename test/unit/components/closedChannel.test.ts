import { strict as assert } from "node:assert";
import { credentials } from "@grpc/grpc-js";
import { isGrpcError } from "@pulumi/pulumi/errors";
import { ResourceMonitorClient } from "@pulumi/pulumi/proto/resource_grpc_pb";
import { RegisterResourceOutputsRequest, RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { silenceClosedChannel } from "../../../components/pulumi/closedChannel";
import { freePort } from "../../support/port";

describe("a registration after the SDK has closed its channel", () => {
    it("fails with an error that the SDK does not print", () => {
        const monitor = new ResourceMonitorClient("127.0.0.1:1", credentials.createInsecure());
        monitor.close();
        const register = () => monitor.registerResource(new RegisterResourceRequest(), () => {});
        assert.throws(register, (error: Error) => !isGrpcError(error), "the workaround is no longer needed");
        silenceClosedChannel(monitor);
        assert.throws(register, (error: Error) => isGrpcError(error));
    });
});

describe("outputs of a component after the engine has ended", () => {
    it("are dropped without an error", async () => {
        const monitor = new ResourceMonitorClient(`127.0.0.1:${await freePort()}`, credentials.createInsecure());
        const send = () =>
            new Promise((answer) => monitor.registerResourceOutputs(new RegisterResourceOutputsRequest(), answer));
        assert.match(String(await send()), /14 UNAVAILABLE/);
        silenceClosedChannel(monitor);
        assert.equal(await send(), null);
        monitor.close();
    });
});
