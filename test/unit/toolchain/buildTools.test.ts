import assert from "node:assert/strict";
import fs from "node:fs";
import { ensureTools, missingTools } from "../../../toolchain/buildTools";
import { temporaryCache } from "./temporaryCache";

describe("build tools", () => {
    const { folder } = temporaryCache();
    const { PATH } = process.env;
    const { getuid } = process;

    beforeEach(() => {
        process.env.PATH = folder();
    });
    afterEach(() => {
        process.env.PATH = PATH;
        process.getuid = getuid;
    });

    it("are searched on PATH", () => {
        assert.deepEqual(missingTools(["mmdebstrap", "jq", "mmdebstrap"]), ["mmdebstrap", "jq"]);
        process.env.PATH = PATH;
        assert.deepEqual(missingTools(["tar"]), []);
    });

    it("are listed with their packages if they are missing and the user is not root", () => {
        process.getuid = () => 1000;
        assert.throws(
            () => ensureTools(["mmdebstrap", "ssh-keygen", "shellcheck"]),
            /lacks mmdebstrap, ssh-keygen, shellcheck(.|\n)*mmdebstrap openssh-client shellcheck/,
        );
    });

    it("are not installed if none is missing", () => {
        process.env.PATH = PATH;
        ensureTools(["tar"], () => assert.fail("nothing to say"));
    });

    it("do not include a keyring without the keys of Debian 12", () => {
        const { existsSync, readFileSync } = fs;
        const missingWith = (release) => {
            const content = Buffer.from(`Debian Archive Automatic Signing Key (${release})`);
            Object.assign(fs, { existsSync: () => true, readFileSync: () => content });
            try {
                return missingTools(["debian-archive-keyring"]);
            } finally {
                Object.assign(fs, { existsSync, readFileSync });
            }
        };
        assert.deepEqual(missingWith("11/bullseye"), ["debian-archive-keyring"]);
        assert.deepEqual(missingWith("12/bookworm"), []);
    });
});
