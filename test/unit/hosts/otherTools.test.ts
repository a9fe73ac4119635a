import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { allScripts, withoutComments } from "../../../components/ssh/hostScripts";
import { projectFolder } from "../../../toolchain/projectState";
import { HostFolder } from "../../support/hostFolder";
import { chosenTools, systemProgram } from "../../support/steps/tools";

// Source: uutils 0.8.0, src/uu/sync/src/sync.rs, uumain
describe("the sync of uutils", () => {
    it("gets no missing path, with which it would write nothing", () => {
        const host = new HostFolder(undefined, ["lib/core/disk.sh"]);
        host.write("var/lib/kubelet/config.yaml", "");
        const { stdout } = host.run(
            ["core/disk"],
            'sync() { shift; ls -d -- "$@" >/dev/null && echo "$*"; }; write_out',
        );
        host.remove();
        assert.match(stdout, /^\/etc .*\/var\/lib\/kubelet\n$/);
    });

    it("always gets an option, without which it would wait for all disks", () => {
        const without = allScripts().filter((name) =>
            /(^|\s)sync(?! -)(\s|;)/.test(withoutComments(readFileSync(join(projectFolder, "hosts", name), "utf8"))),
        );
        assert.deepEqual(without, []);
    });
});

// Source: https://github.com/uutils/coreutils/issues/11469
describe("the install of uutils", () => {
    it("never gets -D, with which it would replace a linked folder by an empty one", () => {
        const withOption = allScripts().filter((name) =>
            /\binstall( [^|&;\n]*)? -[a-zA-Z]*D/.test(readFileSync(join(projectFolder, "hosts", name), "utf8")),
        );
        assert.deepEqual(withOption, []);
    });

    it("is not needed for the folders of a copy, which get the usual mode", () => {
        const host = new HostFolder(undefined, ["lib/core/disk.sh"]);
        host.write("data/file", "");
        const script = "ln -s data link; umask 077; keep_copy data/file link/new/copy; stat -c %a data/new{,/copy}";
        const { stdout } = host.run(["core/disk"], script);
        host.remove();
        assert.equal(stdout, "755\n600\n");
    });
});

describe("STEP_TOOLS", () => {
    it("replaces nothing by default, and awk by the one that it names", () => {
        assert.deepEqual([...chosenTools("")], []);
        assert.deepEqual([...chosenTools("awk")], [["awk", systemProgram("awk")]]);
    });

    it("refuses other programs, and missing ones", () => {
        assert.throws(() => chosenTools("sed"), /neither an awk nor/);
        assert.throws(() => chosenTools("/missing/gawk"), /names \/missing\/gawk, which fails/);
    });
});
