import { strict as assert } from "node:assert";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Machine } from "../../../lab/machine";
import { preflight } from "../../../lab/preflight";

const modules = "lib/modules/6.12.0";
const route = (device: string, destination: string, mask: string) =>
    `${device}\t${destination}\t00000000\t0001\t0\t0\t0\t${mask}\t0\t0\t0\n`;
const routes = `Iface\tDestination\tGateway\n${route("eth0", "00000000", "00000000")}`;

/** A machine with swap that has loaded none of the modules yet. Formats: proc(5), modules.dep(5). */
const laptop = {
    "proc/filesystems": "nodev\tcgroup\nnodev\tcgroup2\n\text4\n",
    "proc/meminfo": "MemTotal:        8000000 kB\nSwapTotal:       1048572 kB\n",
    "proc/swaps": "Filename\tType\tSize\tUsed\tPriority\n/swapfile\tfile\t1048572\t0\t-2\n",
    "proc/net/route": routes,
    "proc/sys/kernel/osrelease": "6.12.0\n",
    "sys/fs/cgroup/cgroup.controllers": "cpu memory\n",
    [`${modules}/modules.builtin`]: "kernel/net/unix/unix.ko\n",
    [`${modules}/modules.dep`]: `kernel/fs/overlayfs/overlay.ko.xz:
kernel/drivers/net/veth.ko.xz:
kernel/drivers/net/vxlan/vxlan.ko.xz:
kernel/net/bridge/bridge.ko.xz:
kernel/net/bridge/br_netfilter.ko.xz: kernel/net/bridge/bridge.ko.xz
kernel/net/netfilter/nf_tables.ko.xz:
`,
};

const nothing = { problems: [], warnings: [] };

function check({ files = {}, start = {}, platform = "linux", isRoot = true, freeGb = 100, oneDisk = true } = {}) {
    const root = mkdtempSync(join(tmpdir(), "machine-"));
    try {
        for (const [path, content] of Object.entries({ ...laptop, ...files })) {
            if (content !== undefined) {
                mkdirSync(dirname(join(root, path)), { recursive: true });
                writeFileSync(join(root, path), content);
            }
        }
        const machine = new Machine(root, platform, isRoot);
        machine.diskOf = (folder) => ({ id: oneDisk || folder === "/lab" ? 1 : 2, freeBytes: freeGb * 1e9 });
        const fresh = { labFolder: "/lab", labExists: false, cacheFolder: "/cache", toolchainExists: false };
        return preflight(machine, { ...fresh, ...start });
    } finally {
        rmSync(root, { recursive: true });
    }
}

describe("check of the machine before 'npm start'", () => {
    it("accepts swap, and overlay and other modules that are not loaded yet", () => assert.deepEqual(check(), nothing));

    it("accepts a kernel with overlay that has no list of modules", () => {
        const files = {
            "proc/filesystems": "nodev\tcgroup\nnodev\toverlay\n",
            [`${modules}/modules.builtin`]: undefined,
            [`${modules}/modules.dep`]: undefined,
        };
        assert.deepEqual(check({ files }), nothing);
    });

    it("lists all problems at once", () => {
        const files = {
            [`${modules}/modules.dep`]: "kernel/drivers/net/veth.ko.xz:\n",
            "sys/module/bridge/refcnt": "1\n",
            "sys/fs/cgroup/cgroup.controllers": undefined,
            "proc/meminfo": "MemTotal:        2000000 kB\n",
            "proc/net/route": routes + route("tun0", "80004D0A", "80FFFFFF"),
        };
        const { problems } = check({ files, isRoot: false, freeGb: 1, start: { runningElsewhere: "/other" } });
        const expected = [
            /needs root/,
            /kernel with overlay file systems/,
            /needs control groups/,
            /another checkout .*\/other/,
            /modules: br_netfilter, vxlan, nf_tables\./,
            /3\.5 GB of memory, and there are 2 GB/,
            /10\.77\.0\.128\/25 is in use on tun0/,
            /9 GB are needed for \/lab and \/cache, and 1 GB are free/,
        ];
        assert.equal(problems.length, expected.length, problems.join("\n"));
        for (const [index, pattern] of expected.entries()) {
            assert.match(problems[index], pattern);
        }
    });

    it("accepts the lab's own route, and a wider one", () => {
        const more = route("lab-dev", "00004D0A", "00FFFFFF") + route("tun0", "00004D0A", "0000FFFF");
        assert.deepEqual(check({ files: { "proc/net/route": routes + more } }), nothing);
    });

    it("warns if the disk has room for downloads, but not for a build", () => {
        const { problems, warnings } = check({ freeGb: 16 });
        assert.deepEqual(problems, []);
        assert.match(warnings.join(), /^If the official downloads are unreachable: 22 GB are needed/);
    });

    it("counts only what each disk has yet to take", () => {
        assert.deepEqual(check({ freeGb: 16, oneDisk: false }), nothing);
        assert.deepEqual(check({ freeGb: 1, start: { labExists: true, toolchainExists: true } }), nothing);
    });

    it("only warns of little memory if the lab exists", () => {
        const files = { "proc/meminfo": "MemTotal:        3000000 kB\n" };
        const { problems, warnings } = check({ files, start: { labExists: true } });
        assert.deepEqual(problems, []);
        assert.match(warnings.join(), /3\.5 GB of memory/);
    });

    it("names only the system if it is not Linux", () =>
        assert.deepEqual(check({ platform: "darwin", isRoot: false }).problems, [
            "A lab needs Linux, and this is darwin.",
        ]));

    it("finds the disk of a folder that does not exist yet", () =>
        assert.equal(new Machine().diskOf(join(__dirname, "not", "yet")).id, new Machine().diskOf(__dirname).id));

    it("refuses root in an unprivileged container", () => {
        const full = { "proc/self/status": "CapEff:\t000001ffffffffff\n", "proc/self/uid_map": "  0  0 4294967295\n" };
        assert.deepEqual(check({ files: full }), nothing);
        for (const less of [
            { "proc/self/status": "CapEff:\t00000000a80425fb\n" },
            { "proc/self/uid_map": "  0  1000  1\n" },
        ]) {
            assert.match(check({ files: { ...full, ...less } }).problems.join(), /unprivileged container/);
        }
    });
});
