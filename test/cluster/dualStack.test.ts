import { strict as assert } from "node:assert";
import type { Finding } from "../../cli/findings";
import type { NodeResult } from "../../cli/verify/verify";
import type { ClusterConfig } from "../../config/schema/cluster";
import { ipv6Of } from "../../lab/labHosts";
import { LabCluster } from "../support/lab/labCluster";

/** Sends one router advertisement to the lab's hosts, valid for 30 minutes. Sources: RFC 4861, section 4.2; ipv6(7) */
const advertiseRouter = `use Socket qw(:all);
socket(my $socket, AF_INET6, SOCK_RAW, 58) or die $!;
setsockopt($socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 255) or die $!;
my $all = pack_sockaddr_in6(0, inet_pton(AF_INET6, 'ff02::1'), 0 + qx(cat /sys/class/net/eth0/ifindex));
send($socket, pack('C2 n C2 n N2', 134, 0, 0, 0, 0, 1800, 0, 0), 0, $all) or die $!;`;

describe("a dual-stack cluster @long", function () {
    this.timeout(300_000);
    this.bail(true);

    const networks = { podSubnet: "10.244.0.0/16,fd00:10:244::/56", serviceSubnet: "10.96.0.0/12,fd00:10:96::/112" };
    const nodes = ["m1", "w1", "w2"];
    let cluster: LabCluster;
    const ipv4 = (name: string): string => cluster.lab.host(name).address;
    const ipv6 = (name: string): string => ipv6Of(ipv4(name));
    const on = async (name: string, command: string): Promise<string> =>
        (await cluster.lab.ssh(name, command)).stdout.trim();

    /** SSH reaches m1 and w2 over IPv6. */
    function declare(workers: string[], changes: Partial<ClusterConfig> = {}): void {
        const node = (name: string) => ({
            name,
            host: name === "w1" ? ipv4(name) : ipv6(name),
            hostKey: cluster.lab.host(name).hostKey,
            nodeIp: `${ipv4(name)},${ipv6(name)}`,
        });
        const config = cluster.config([], []);
        const network = { ...config.network, ...networks };
        cluster.stack.configure({
            cluster: { ...config, network, masters: [node("m1")], workers: workers.map(node), ...changes },
        });
    }

    before(async () => {
        process.env.KUBEADM_HA_LAB_IPV6 = "1";
        cluster = new LabCluster("dual");
        await cluster.lab.up(["lb", ...nodes]);
        // The kernel lists the newest address first, so flannel would choose this one.
        await on("w1", `ip address add ${ipv6("w1")}f/64 dev eth0 nodad`);
        declare(["w1", "w2"]);
    });
    after(async () => {
        delete process.env.KUBEADM_HA_LAB_IPV6;
        await cluster?.remove();
    });

    it("is preceded by 'check', which warns of what pods would lack in IPv6", async () => {
        const route = `default via ${ipv6Of(`${cluster.lab.subnet}.254`)}`;
        await on("w2", `ip -6 route del ${route} && ip route add fd00:10:244:7::/64 dev eth0`);
        const found = cluster.stack
            .check()
            .reports.flatMap(({ name, findings }) => findings.map(({ words }) => `${name}: ${words}`))
            .filter((line) => /overlaps|no route|IPv6|fd77/.test(line));
        assert.equal(found.length, 2, found.join("\n"));
        assert.match(found[0], /^w2: its route to fd00:10:244:7::\/64 overlaps network.podSubnet/);
        assert.match(found[1], /^w2: has no route to the Services \(fd00:10:96::\/112\)/);
        await on("w2", "ip route del fd00:10:244:7::/64");
    });

    it("is created with a node whose default route is from a router, and 'verify' passes in both families", async () => {
        await cluster.lab.ssh("lb", "sysctl -w net.ipv6.conf.eth0.forwarding=1 && perl", { stdin: advertiseRouter });
        cluster.stack.upOrThrow();
        assert.match(await on("w2", "ip -6 route show default"), /^default via fe80:.* proto ra /);
        assertPasses();
    });

    it("has Nodes and tunnels with the addresses of nodeIp, and 'status' is green", () => {
        const paths = [
            '{.status.addresses[?(@.type=="InternalIP")].address}',
            "{.metadata.annotations.flannel\\.alpha\\.coreos\\.com/public-ipv6}",
        ];
        assert.deepEqual(
            cluster.kubectl("get", "nodes", `--output=jsonpath={range .items[*]}${paths.join(" ")}{"\\n"}{end}`),
            nodes.map((name) => `${ipv4(name)} ${ipv6(name)} ${ipv6(name)}`).join("\n"),
        );
        cluster.kubectl("--namespace=kube-system", "rollout", "status", "deployment/coredns", "--timeout=120s");
        const { status, output } = cluster.stack.status();
        assert.equal(status, 0, output);
    });

    it("reports in 'status' that a node no longer forwards IPv6", async () => {
        await on("w2", "sysctl -w net.ipv6.conf.all.forwarding=0");
        assert.match(cluster.stack.status().output, /w2: .*\/proc\/sys\/net\/ipv6\/conf\/all\/forwarding was changed/);
        await on("w2", "sysctl -w net.ipv6.conf.all.forwarding=1");
    });

    it("names the node whose firewall drops the tunnel's port in IPv6", async () => {
        await on("w1", "ip6tables --insert INPUT --protocol udp --dport 8472 --jump DROP");
        const { status, output } = cluster.stack.verify("--json", "--wait=6");
        assert.equal(status, 2, output);
        const { problems } = JSON.parse(output) as { problems: Record<string, Finding[]> };
        const found = Object.entries(problems).flatMap(([name, all]) => all.map(({ words }) => `${name}: ${words}`));
        assert.match(found.join("\n"), /^w1: its pod exchanges no packets with the pods on m1, w2 .*8472.*\(IPv6\)$/);
    });

    it("forwards IPv6 after a reboot, and only the host's own link accepts router advertisements", async () => {
        await cluster.lab.crash("w1");
        await cluster.lab.start("w1");
        await on("w1", "timeout 120 sh -c 'until test -e /run/flannel/subnet.env; do sleep 0.5; done'");
        assert.match(cluster.stack.verify("--wait=90").output, /^The pod network works in IPv4 and IPv6\.$/m);
        assert.equal(await on("w1", "cd /proc/sys/net/ipv6/conf && grep -lx 2 */accept_ra"), "eth0/accept_ra");
    });

    it("refuses in the preview to lose a family", () => {
        const { network, masters, workers } = cluster.config(["m1"], ["w1", "w2"]);
        declare([], { network, masters, workers });
        const { status, output } = cluster.stack.pulumi(["preview", "--non-interactive", "--color", "never"]);
        assert.notEqual(status, 0);
        assert.match(output, /podSubnet cannot be changed: the cluster has 10.244.0.0\/16,fd00:10:244::\/56/);
    });

    it("lets a worker leave without links, routes and rules, and then plans nothing", async () => {
        const leftovers = async (): Promise<string[]> => {
            const all = await on("w2", "ip -oneline link; ip -6 route; iptables-save; ip6tables-save");
            return all.split("\n").filter((line) => /flannel|cni0|KUBE-|fd00:10:/i.test(line));
        };
        assert.match((await leftovers()).join("\n"), /flannel-v6\.1.*-A FLANNEL-\w+ -s fd00:10:244::/s);
        declare(["w1"]);
        cluster.stack.upOrThrow();
        assert.deepEqual(await leftovers(), []);
        assert.deepEqual(cluster.readyNodes(), ["m1", "w1"]);
        assert.deepEqual(cluster.stack.plan(), []);
    });

    function assertPasses(): void {
        const { status, output } = cluster.stack.verify("--json", "--wait=90");
        assert.equal(status, 0, output);
        const results = (JSON.parse(output) as { nodes: NodeResult[] }).nodes;
        // The Service of the API server has only the first family.
        const wanted = ["pod IPv4", "pod IPv4", "service IPv4", "dns IPv4", "api IPv4"]
            .concat(["pod IPv6", "pod IPv6", "service IPv6", "dns IPv6"])
            .map((probe) => `${probe} ok`);
        assert.deepEqual(
            results.map(({ probes }) => probes.map(({ kind, family, result }) => `${kind} ${family} ${result}`)),
            nodes.map(() => wanted),
        );
    }
});
