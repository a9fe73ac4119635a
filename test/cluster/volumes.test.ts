import { strict as assert } from "node:assert";
import { cluster, describePart } from "../support/lab/parts";
import { addVolume, store, storeCannotMount, storeRunsOn } from "../support/lab/store";

/** Lab hosts have no repository of Debian. This one has two packages, each with a program of its name. */
const addRepository = `mkdir -p /srv/repository && cd /srv/repository
for name in driver pool-driver; do
  install -D /bin/true $name/usr/bin/$name && mkdir $name/DEBIAN
  printf 'Package: %s\\nVersion: 1\\nArchitecture: all\\nMaintainer: tests\\nDescription: none\\n' $name >$name/DEBIAN/control
  dpkg-deb --build $name
  { cat $name/DEBIAN/control && stat --format 'Filename: ./%n' $name.deb && stat --format 'Size: %s' $name.deb; } >>Packages
  printf 'SHA256: %s\\n\\n' $(sha256sum $name.deb | cut -c1-64) >>Packages
done
echo 'deb [trusted=yes] file:/srv/repository ./' >/etc/apt/sources.list.d/tests.list`;

describePart("local volumes", { hosts: ["m1", "w1", "w2"] }, () => {
    const volumeOfClaim = () => cluster.kubectl("get", "pvc/data-store-0", "--output=jsonpath={.spec.volumeName}");
    const hasProgram = async (host: string, program: string) =>
        (await cluster.lab.ssh(host, `command -v ${program}`, { check: false })).status === 0;

    it("are missed by the failed run and by status, with the cause", () => {
        const cause = /the claim default\/data-store-0 cannot be bound: it has no StorageClass/;
        cluster.upFails({ addons: [{ ...cluster.manifest("store", store), waitSeconds: 10 }] }, cause);
        const { status, output } = cluster.stack.status();
        assert.equal(status, 2, output);
        assert.match(output, cause);
    });

    it("get the packages of their driver, on the nodes of the cluster or of a pool", async () => {
        await Promise.all(["m1", "w1", "w2"].map((host) => cluster.lab.ssh(host, addRepository)));
        addVolume(cluster, "first", "w1");
        cluster.upWithHosts(
            { w1: { pool: "disks" } },
            {
                addons: [cluster.manifest("store", store)],
                packages: { ...cluster.settings.packages, extra: ["driver"] },
                pools: { disks: { packages: { extra: ["pool-driver"] } } },
            },
        );
        const programs = ["m1 driver", "w2 driver", "w1 pool-driver", "w2 pool-driver"].map((one) =>
            hasProgram(one.slice(0, 2), one.slice(3)),
        );
        assert.deepEqual(await Promise.all(programs), [true, true, true, false]);
        storeRunsOn(cluster, "first");
        cluster.kubectl("exec", "store-0", "--", "sh", "-c", "echo row >/data/rows");
        assert.doesNotMatch(cluster.stack.status().output, /claim/);
    });

    it("of a lost node are named, and stay", async () => {
        await cluster.lose("w1");
        cluster.noticesLossOf("w1");
        const output = cluster.upWithHosts({ w1: { lost: true } });
        assert.match(output, /volume first of the claim default\/data-store-0 is lost with w1.\s+Nothing is deleted/);
        assert.equal(volumeOfClaim(), "first");
        assert.match(cluster.stack.status().output, /data-store-0 has its volume on w1, where the cluster has no node/);
    });

    it("are not made anew on a machine that is installed again, which gets the packages", async () => {
        await cluster.lab.up(["w1"]);
        await cluster.lab.ssh("w1", addRepository);
        assert.match(cluster.upWithHosts({ w1: { pool: "disks" } }), /data-store-0 is lost with w1/);
        await storeCannotMount(cluster);
        assert.match(cluster.stack.status().output, /data-store-0 cannot be mounted: .*\/srv\/volumes\/first/);
        assert.ok(await hasProgram("w1", "pool-driver"));
    });

    it("are freed with allowLossOf, and others on that node are not", () => {
        addVolume(cluster, "other", "w1");
        cluster.apply(store.replaceAll("store", "other").replace("- { name: other", "- { name: store"));
        cluster.kubectl("rollout", "status", "statefulset/other", "--timeout=120s");
        addVolume(cluster, "second", "w2");
        assert.match(cluster.up({ allowLossOf: ["w1"] }), /has deleted the local volume first of the claim/);
        storeRunsOn(cluster, "second");
        assert.equal(cluster.kubectl("get", "pv", "--output=name"), "persistentvolume/other\npersistentvolume/second");
        assert.deepEqual(cluster.stack.plan(), []);
        cluster.kubectl("delete", "statefulset/other", "pvc/data-other-0", "pv/other");
    });

    it("of a node that leaves are freed after its drain, and their files stay", async () => {
        cluster.kubectl("exec", "store-0", "--", "sh", "-c", "echo row >/data/rows");
        addVolume(cluster, "third", "w1");
        cluster.upWithHosts({ w2: null }, { allowLossOf: ["w2"] });
        storeRunsOn(cluster, "third");
        await cluster.lab.ssh("w2", "test -e /srv/volumes/second/rows");
    });

    it("keep the packages of their driver if the names are dropped", async () => {
        const packages = { ...cluster.settings.packages, extra: undefined };
        cluster.up({ addons: [], allowLossOf: undefined, packages });
        assert.ok(await hasProgram("m1", "driver"));
    });

    it("and CoreDNS let the last worker leave when nothing needs it", () => {
        cluster.kubectl("delete", "pvc/data-store-0", "pv/third");
        cluster.upWithHosts({ w1: null }, { pools: undefined });
        cluster.kubectl("rollout", "status", "--namespace=kube-system", "deployment/coredns", "--timeout=60s");
    });
});
