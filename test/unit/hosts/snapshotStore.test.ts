import { strict as assert } from "node:assert";
import { once } from "node:events";
import { truncateSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { planRestore, type RestorePlan } from "../../../cli/recover/restorePlan";
import { listed } from "../../../cli/snapshots";
import type { HostInState } from "../../../cli/stack/clusterInState";
import { shellSettings } from "../../../components/hostFiles/hostSettings";
import { type S3Answer, S3StandIn, s3Error } from "../../support/s3StandIn";
import { StoreHost } from "../../support/storeHost";

describe("snapshot store", () => {
    const oldNames = Array.from({ length: 12 }, (_, index) => `2020-01-${10 + index}T00-00-00Z`);
    const [name] = oldNames;
    const denied = s3Error(403, "AccessDenied", "Access Denied");
    let bucket: S3StandIn;
    let host: StoreHost;
    beforeEach(async () => {
        bucket = new S3StandIn();
        host = new StoreHost(await bucket.start());
    });
    afterEach(() => {
        bucket.stop();
        host.remove();
    });

    describe("check", () => {
        const moved = { ...s3Error(301, "PermanentRedirect"), headers: { "x-amz-bucket-region": "eu-west-1" } };
        const redirect = { status: 307, headers: { Location: "/elsewhere" } };
        const faults: [string, string, S3Answer, RegExp][] = [
            ["the bucket is in another region", "PUT", moved, /PermanentRedirect.*\n.*region eu-west-1/],
            ["the server redirects", "PUT", redirect, /HTTP status 307\n.*redirects to \/elsewhere/],
            ["the server drops the object", "PUT", { status: 200 }, /does not list it/],
            ["the key may not list", "LIST", denied, /cannot be listed.*: AccessDenied: Access Denied/],
            ["the list is a web page", "LIST", { status: 200, body: "<html>" }, /is no list of objects/],
            ["the key may not read", "GET", denied, /cannot be read back.*: AccessDenied/],
            ["other bytes come back", "GET", { status: 200, body: "m2\n" }, /differs from what was sent/],
        ];
        for (const [title, failing, answer, reason] of faults) {
            it(`fails if ${title}`, async () => {
                bucket.fault = ({ action }) => action === failing && answer;
                const { status, stderr } = await host.step("store-snapshots");
                assert.equal(status, 1);
                assert.match(stderr, reason);
            });
        }

        it("passes with Object Lock, and leaves no object", async () => {
            bucket.hasObjectLock = true;
            assert.match((await host.step("store-snapshots")).stderr, /can store snapshots/);
            assert.deepEqual(bucket.keys, []);
        });

        it("makes a snapshot due only if the bucket has none", async () => {
            const due = "var/lib/kubeadm-ha/snapshots/due";
            bucket.objects.set("k8s2026-12-20T13-23-50Z.tar.gz.age", Buffer.from("a snapshot"));
            assert.equal((await host.step("store-snapshots")).status, 0);
            assert.ok(!host.has(due));
            host.configure({ S3_PREFIX: "other/" });
            assert.equal((await host.step("store-snapshots")).status, 0);
            assert.ok(host.has(due));
        });

        it("passes with a prefix that must be encoded", async () => {
            host.configure({ S3_PREFIX: "env=prod/a:b+ü%20[1]?#/" });
            assert.match((await host.step("store-snapshots")).stderr, /can store snapshots/);
        });
    });

    it("ends a transfer that stands still", async () => {
        const silent = createServer((socket) => socket.resume());
        await once(silent.listen(0, "127.0.0.1"), "listening");
        host.configure({ S3_ENDPOINT: `http://127.0.0.1:${(silent.address() as AddressInfo).port}` });
        const curl = 'curl() { command curl "$@" --retry 0 --max-time 30; }';
        const { stderr } = await host.call(`${curl}; standstill_seconds=1; s3 "cannot be read" GET /a`);
        silent.close();
        assert.match(stderr, /cannot be read.*too slow/);
    });

    it("deletes only its own old snapshots of both formats, and keeps ten", async () => {
        const own = oldNames.map((one, index) => `k8s${one}.tar${index % 2 ? ".gz" : ""}.age`);
        const others = ["k8s-eu", "k8s1", "k8seu/"].flatMap((prefix) =>
            oldNames.map((one) => `${prefix}${one}.tar.age`),
        );
        others.push(`k8s${name}.tar.age.copy`, `k8s${name}.tar.age copy`);
        put(...own, ...others);
        assert.equal((await host.call("forget_old_stored_snapshots")).status, 0);
        assert.deepEqual(bucket.keys, [...own.slice(2), ...others].sort());
    });

    it("is listed through the configured proxy", async () => {
        put(`k8s${name}.tar.age`);
        bucket.fault = ({ proxied }) => !proxied && denied;
        host.write(
            "etc/kubeadm-ha/host.conf",
            shellSettings({ PROXY_HTTP: host.endpoint, PROXY_HTTPS: "", NO_PROXY: "" }),
        );
        assert.equal(planWith(await host.step("list-snapshots")).snapshot.name, name);
    });

    it("is not taken for empty if a host cannot list it, and another host restores", async () => {
        put(`k8s${name}.tar.age`);
        const complete = await host.step("list-snapshots");
        bucket.fault = () => denied;
        const failed = await host.step("list-snapshots");
        assert.throws(() => planWith(failed), /may be in S3.*\nm1: snapshots cannot be listed.*AccessDenied/);
        assert.equal(planWith(failed, complete).member.name, "m2");
    });

    it("keeps the limit of disk space above 2 GiB of local snapshots", async () => {
        const file = `var/lib/kubeadm-ha/snapshots/${name}.db`;
        host.write(file, "");
        truncateSync(join(host.path, file), 5 * 2 ** 30);
        const hasRoom = async (free: number) =>
            (await host.call(`df() { echo ${free * 2 ** 30}; }; has_room`)).status === 0;
        assert.deepEqual([await hasRoom(19), await hasRoom(20)], [false, true]);
    });

    function put(...keys: string[]): void {
        for (const key of keys) {
            bucket.objects.set(key, Buffer.from(key));
        }
    }

    /** @param lists what m1, m2, … have printed */
    function planWith(...lists: { stdout: string }[]): RestorePlan {
        const outcomes = new Map(lists.map((list, index) => [`m${index + 1}`, list]));
        const masters = [...outcomes.keys()].map((one) => ({ name: one }) as HostInState);
        return planRestore(
            { name: "k8s", masters, etcdHosts: masters, workers: [], loadBalancers: [] },
            listed(outcomes),
            name,
        );
    }
});
