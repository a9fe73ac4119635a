import { strict as assert } from "node:assert";
import { pageOf } from "../../../cli/status/page";
import { drawTopology } from "../../../cli/status/topology";
import { inWords } from "../../../cli/statusInWords";
import { problemsOf } from "../../../components/hostReport/problems";
import { TimedOut } from "../../../components/ssh/symptom";
import { assertGolden } from "../../support/golden";
import { answer, controlPlane, examined, node, now } from "../../support/statusAnswers";

describe("status of a cluster", () => {
    const seconds = (date: string) => Date.parse(date) / 1000;

    const nodes = [
        node("m1", controlPlane),
        node("m2", controlPlane, "cordoned"),
        node("m3"),
        node("w1", "example.com/batch=yes:NoExecute node.kubernetes.io/disk-pressure:NoSchedule ", "", "DiskPressure"),
        node("old"),
    ];
    const master = (isLeader: 0 | 1, ...more: string[]) =>
        answer(
            "fact\tmembership\tjoined",
            "fact\tstopped\t",
            'fact\tetcd-health\t{"health":"true","reason":""}',
            "fact\tsnapshot\t2026-12-19T18:00:07Z",
            `fact\tsnapshot-result\t${isLeader ? "success" : "exit-code"}`,
            "fact\tetcd_server_has_leader\t1",
            `fact\tetcd_server_is_leader\t${isLeader}`,
            "fact\tetcd_mvcc_db_total_size_in_bytes\t2.3068672e+07",
            "fact\tetcd_server_quota_backend_bytes\t2.147483648e+09",
            "changed\t/etc/kubernetes/manifests/etcd.yaml",
            'fact\tetcd-members\t{"members":[{"name":"m1"},{"name":"m2"},{"name":"m3"},{"name":"m9"}]}',
            `fact\tcertificates-end\t${seconds("2027-12-20")}`,
            `fact\tcas-end\t${seconds("2036-12-20")}`,
            "fact\tapi-server\t200",
            "fact\tendpoint\t200",
            ...nodes,
            ...more,
        );
    const balancer = answer(
        "fact\tmembership\tjoined",
        "fact\tforwards\t200",
        "fact\tstopped\t",
        "fact\tbackends\tm1:6443 m2:6443 m3:6443",
        "fact\tbackends-down\tm3:6443",
    );

    it("does not suspect a firewall if the load balancer misses only masters that have not joined", () => {
        const [status] = examined({
            lb: answer(
                "fact\tforwards\t200",
                "fact\tbackends\t192.0.2.11:6443 192.0.2.12:6443",
                "fact\tbackends-down\t192.0.2.12:6443",
            ),
            m1: master(1),
            m2: answer("fact\tmembership\tnone"),
            m3: master(0),
            w1: answer("fact\tmembership\tjoined"),
        });
        assert.match(problemsOf(status).get("lb")?.[0].advice ?? "", /^run 'pulumi up'/);
    });

    it("shows the working backends of each forwarded port, and a port without any as red", () => {
        const lb = answer(
            "fact\tforwards\t200",
            "fact\tbackends\tm1:6443",
            "fact\tport-backends\t80/m1/standby 80/w1/active 8080/m1/standby",
            "fact\tports\t80 443 8080",
        );
        const [status, problems] = examined({ lb, m1: master(1), m2: master(0), m3: master(0), w1: "is off" });
        assert.deepEqual(inWords(status, problems).match(/^Port .*/gm), [
            "Port 80: w1, m1 (standby)",
            "Port 443: no working backend",
            "Port 8080: m1 (standby)",
        ]);
        assert.deepEqual(
            problems.get("lb").map(({ level, words }) => `${level}: ${words}`),
            ["red: port 443 has no working backend"],
        );
    });

    it("warns of what the next boot would break", () => {
        const w1 = answer("fact\tmembership\tjoined", "yellow\tswap comes back\tdisable it");
        const [status] = examined({ lb: balancer, m1: master(1), m2: master(0), m3: master(0), w1 });
        assert.equal(problemsOf(status).get("w1")?.[0].advice, "disable it");
    });

    it("shows hosts, and problems with what to do", () => {
        assertGolden(
            "status/small.txt",
            inWords(
                ...examined({
                    lb: balancer,
                    m1: master(1),
                    m2: master(0, "fact\treboot\tlinux-image-6.1"),
                    m3: new TimedOut("192.0.2.13 was not reached: the host did not answer within 5 s", "unreachable"),
                    w1: answer("fact\tmembership\tjoined", "fact\tstopped\tcontainerd"),
                }),
            ),
        );
    });

    it("shows the software of the hosts, with those that are alike in one row", () => {
        const software = (kernel: string) =>
            ["system\tDebian <13>", `kernel\t${kernel}`, "containerd\t2.2.1"].map((one) => `fact\t${one}`);
        const [m1, m2] = [master(1, ...software("6.12.5")), master(0, ...software("6.12.4"), "fact\treboot\t")];
        const found = examined({ lb: balancer, m1, m2, m3: "is off", w1: answer(...software("6.12.5")) });
        assert.deepEqual(
            inWords(...found)
                .split("\n\n")[2]
                .split("\n"),
            [
                "hosts   system       kernel  containerd  reboot",
                "m1, w1  Debian <13>  6.12.5  2.2.1",
                "m2      Debian <13>  6.12.4  2.2.1       pending",
            ],
        );
        assert.match(pageOf(...found, new Date(now)), /<td>m2<\/td><td>Debian &lt;13&gt;<\/td>.*pending/);
    });

    it("names the end of support of the configuration's version or a Node's, which is no problem", () => {
        const hosts = { lb: balancer, m1: master(1), m2: master(0), m3: master(0), w1: answer() };
        const ending = examined(hosts, { kubernetesVersion: "1.35.9" });
        for (const text of [inWords(...ending), pageOf(...ending, new Date(now))]) {
            assert.match(text, /The support of Kubernetes 1\.35 ends on 2027-02-28/);
        }
        assert.doesNotMatch(JSON.stringify([...ending[1]]), /support/);
        const old = examined({ ...hosts, m1: answer(node("w1").replace("1.37.2", "1.34.1")) });
        assert.match(inWords(...old), /^The support of Kubernetes 1\.34 ended on 2026-10-27/m);
    });

    it("names a host that was reinstalled", () => {
        const hosts = { lb: balancer, m1: master(1), m2: master(0), m3: master(0) };
        const words = inWords(...examined({ ...hosts, w1: answer("fact\tmembership\tnone") }));
        assert.match(words, /red +w1: has not joined, but the cluster has a Node of its name: it was reinstalled/);
    });

    it("advises 'lost: true' only for a host without a sign of life", () => {
        const advisesLost = (silence: Silence, m1 = answer()): boolean =>
            inWords(...examined({ lb: balancer, m1, m2: m1, m3: silence, w1: answer() })).includes("lost: true");
        // The words are those of components/ssh, of the library ssh2, and of OpenSSH's client.
        const off = [
            new TimedOut("the host did not answer within 5 s", "unreachable"),
            "connect EHOSTUNREACH 192.0.2.13:22",
            "ssh: connect to host 192.0.2.13 port 22: Connection timed out",
        ];
        const on = [
            "Timed out while waiting for handshake",
            "Connection timed out during banner exchange",
            new TimedOut("the command did not finish within 15 s", "slow"),
            "connect ECONNREFUSED 192.0.2.13:22",
            "All configured authentication methods failed (the host said: Idle sessions are timed out)",
            {
                message: "sudo: unable to connect to the log server: Connection timed out",
                failedAt: "command" as const,
            },
        ];
        assert.deepEqual(
            [...off, ...on].filter((silence) => advisesLost(silence)),
            off,
        );
        assert.ok(!advisesLost(off[0], answer(node("m3"))), "its Node is Ready");
    });

    it("begins with a lost quorum, which 'lost: true' does not repair", () => {
        const off = new TimedOut("the host did not answer within 5 s", "unreachable");
        const survivor = (endpoint) =>
            answer("fact\tetcd-health\t", "fact\tetcd_server_has_leader\t0", `fact\tendpoint\t${endpoint}`);
        const words = (m2, m3, lb = answer()) => inWords(...examined({ lb, m1: off, m2, m3, w1: answer() }));
        assert.match(
            words(off, survivor("000")),
            /\n\nred +etcd has no quorum.*\n.*docs\/emergencies.md#a-lost-quorum/,
        );
        assert.doesNotMatch(words(off, survivor("000")), /lost: true|look at the load balancer/);
        assert.doesNotMatch(words(off, survivor("000"), balancer), /has no quorum/);
        assert.doesNotMatch(words(off, survivor("200")), /has no quorum/);
        assert.doesNotMatch(words(master(1, "fact\tendpoint\t000"), survivor("000")), /has no quorum/);
    });

    it("tells a full etcd and a slow member from a dead one", () => {
        const m1 = master(1, 'fact\tetcd-health\t{"health":"false","reason":"ALARM NOSPACE"}'); // from etcd 3.7.0
        const m2 = master(0, "fact\tetcd-health\t");
        const words = inWords(...examined({ lb: balancer, m1, m2, m3: master(0), w1: answer() }));
        assert.match(words, /m1: .*alarm NOSPACE.*\n.*run 'npm run defragment'/);
        assert.match(words, /m2: its etcd member runs, but is slow/);
    });

    it("goes on if etcd answers with something other than JSON", () => {
        const m2 = master(0, "fact\tetcd-health\tInternal Server Error");
        const m1 = master(1, 'fact\tetcd-members\t{"members":[{"na');
        const words = inWords(...examined({ lb: balancer, m1, m2, m3: master(0), w1: answer() }));
        assert.match(words, /red +m2: its etcd member/);
    });

    it("warns if no healthy member of etcd lists the members", () => {
        const unlisted = master(0, "fact\tetcd-members\t");
        const words = (m3) => inWords(...examined({ lb: balancer, m1: unlisted, m2: unlisted, m3, w1: answer() }));
        assert.match(words(unlisted), /yellow +no member of etcd has listed the members/);
        assert.doesNotMatch(words(master(1)), /has listed the members/);
    });

    it("finds an unknown member of etcd although the first master answers with an error", () => {
        const m1 = master(0, 'fact\tetcd-members\t{"code":14,"message":"etcdserver: no leader"}');
        const words = inWords(...examined({ lb: balancer, m1, m2: master(1), m3: master(0), w1: answer() }));
        assert.match(words, /the etcd member m9 is not in the configuration/);
    });

    it("warns from 80 % of etcd's quota on", () => {
        const using = (size: number) =>
            master(
                0,
                `fact\tetcd_mvcc_db_total_size_in_bytes\t${size}`,
                "fact\tetcd_server_quota_backend_bytes\t1e+09",
            );
        const words = inWords(
            ...examined({ lb: balancer, m1: master(1), m2: using(7.9e8), m3: using(8e8), w1: answer() }),
        );
        assert.match(words, /m3: its etcd database uses 80 % of its limit\n.*run 'npm run defragment'/);
        assert.doesNotMatch(words, /m2: its etcd database/);
    });

    it("needs no API server", () => {
        const down = answer(
            "fact\tmembership\tjoined",
            "fact\tstopped\t",
            "fact\tetcd-health\t",
            "fact\tapi-server\t000",
            "fact\tendpoint\t000",
        );
        const worker = answer("fact\tmembership\tjoined", "fact\tstopped\t");
        assertGolden(
            "status/no-api-server.txt",
            inWords(...examined({ lb: balancer, m1: down, m2: down, m3: down, w1: worker })),
        );
    });

    it("is drawn as a picture, and on a page that loads nothing", () => {
        const example = examined({
            lb: balancer,
            m1: master(1),
            m2: master(0),
            m3: "no <route> to host",
            w1: answer("fact\tmembership\tjoined"),
        });
        assertGolden("status/small.svg", drawTopology(...example));
        const page = pageOf(...example, new Date(now));
        assertGolden("status/small.html", page);
        assert.doesNotMatch(page, /(src|href)=|url\(|@import/);
    });

    it("shows many healthy workers in one line", () => {
        const names = Array.from({ length: 100 }, (_, index) => `w${index + 1}`);
        const listed = names.slice(1).map((name) => node(name));
        const workers = names.map((name, index) => ({ name, host: `192.0.2.${index + 100}` }));
        const calm = answer("fact\tmembership\tjoined", "fact\tstopped\t");
        const all = Object.fromEntries(workers.map(({ name }) => [name, calm]));
        const [status, problems] = examined(
            { lb: balancer, m1: master(1, ...listed), m2: master(0), m3: master(0), ...all },
            { workers },
        );
        assert.match(inWords(status, problems), /\nw2 … w100 \(99\) +green +worker/);
        assertGolden("status/large.svg", drawTopology(status, problems));
    });
});
