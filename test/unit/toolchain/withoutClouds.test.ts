import assert from "node:assert/strict";
import { withoutClouds } from "../../../toolchain/pulumi/withoutClouds";

describe("the engine's source without cloud SDKs", () => {
    it("loses the drivers of Azure and Google with their branches, and keeps S3", () => {
        const lines = [
            '\t"gocloud.dev/blob/gcsblob" // for Google',
            '\t_ "gocloud.dev/blob/s3blob"',
            '\t"example.com/authhelpers"',
            "\tif p.Scheme == gcsblob.Scheme {",
            "\t\tif true {",
            "\t\t}",
            "\t}",
            "\topen()",
        ];
        assert.equal(withoutClouds("backend/diy/backend.go", lines.join("\n")), `${lines[1]}\n\topen()`);
    });

    it("stops the build if a file has another form", () => {
        assert.throws(() => withoutClouds("cmd/esc/cli/env.go", "package cli"), /env\.go .* has no match for/);
    });
});
