import assert from "node:assert/strict";
import { untyped } from "../../../toolchain/pulumi/untypedKinds";

describe("kinds in the kubernetes plugin's SDK", () => {
    it("lose their Go types and imports, and keep their tokens", () => {
        const typeImport = 'toys "github.com/pulumi/pulumi-kubernetes/sdk/v4/go/kubernetes/toys/v1"';
        const use = 'register("kubernetes:toys/v1:Ball", &res)';
        assert.equal(
            untyped(`"fmt"\n${typeImport}\nvar res toys.Ball\n${use}`),
            `"fmt"\nvar res struct{ pulumi.CustomResourceState }\n${use}`,
        );
    });

    it("stop the build if the file has another form", () => {
        assert.throws(() => untyped("res := toys.Ball{}"), /does not declare resources as expected/);
    });
});
