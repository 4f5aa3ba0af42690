using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Forwarding;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Mode kernel on a machine that also has a packet filter, bridges, or other programs that forward.</summary>
public sealed class SharedMachineTests
{
    private const string Own = "10.77.0.11";
    private const string Vip = "10.77.0.101";
    private const string Server = "10.77.0.21";
    private const string Nft = "nft add table inet t; nft add chain inet t c";

    [Theory]
    [InlineData("0.0.0.0", Own)]
    [InlineData(Vip, Vip)]
    public void Udp_flow_already_in_conntrack_reaches_the_server_once_its_frontend_and_vip_exist(string bind, string target)
    {
        using var site = new Site(target);
        Run("a", $"{Nft} '{{ type filter hook input priority 0; }}'; nft add rule inet t c ct state invalid drop");
        Run("c", $"ip neigh replace {target} lladdr {LabNetwork.HardwareAddress("a")} dev eth0");
        Run("a", $"ip neigh replace {Vip} lladdr 02:00:00:00:00:01 dev eth0; sysctl -qw net.ipv4.conf.eth0.forwarding=1");
        site.Await("the flow is tracked", () => Run("a", "cat /proc/net/nf_conntrack").Contains("dport=514", StringComparison.Ordinal));

        site.Open(bind);
        Run("a", $"ip addr add {Vip}/32 dev eth0");

        site.Await("datagrams arrive", site.HasArrived);
    }

    [Theory]
    [InlineData($"{Nft} '{{ type filter hook forward priority 0; policy drop; }}'", "chain c of table inet t")]
    [InlineData($"{Nft} '{{ type filter hook forward priority 0; }}'; nft add rule inet t c ip daddr {Server} drop", "forward chain")]
    [InlineData($"{Nft} '{{ type filter hook prerouting priority -300; }}'; nft add rule inet t c udp dport 514 notrack", "notrack")]
    [InlineData($"ip route add blackhole {Server}", "not routed")]
    public void Firewall_rule_or_route_that_blocks_a_frontend_is_reported_until_it_is_removed(string obstacle, string cause)
    {
        using var site = new Site(Own);
        Run("a", obstacle);
        site.Open(Own);
        site.Await(cause, () => site.Problems.Current.Any(problem => problem.Text.Contains(cause, StringComparison.Ordinal)));

        Run("a", $"nft flush ruleset; ip route flush {Server}");

        site.Await("the problem is cleared", () => site.Problems.Current.IsEmpty);
    }

    [Theory]
    [InlineData("iptables-nft")]
    [InlineData("iptables-legacy")]
    public void Docker_style_forward_drop_rules_are_detected_and_the_suggested_command_fixes_them(string iptables)
    {
        Assert.SkipUnless(File.Exists($"/usr/sbin/{iptables}"), "needs Debian package iptables");
        using var site = new Site(Own);
        Run("a", $"{iptables} -P FORWARD DROP; {iptables} -A FORWARD -i docker0 ! -o docker0 -j ACCEPT;"
            + $" {iptables} -A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT");

        Run("a", Inspect()!.Split("there: ")[1].Replace("iptables ", "iptables-nft ", StringComparison.Ordinal));

        Assert.Null(Inspect());
        site.Open(Own);
        site.Await("datagrams arrive", site.HasArrived);
    }

    [Fact]
    public void Bridge_warning_is_raised_only_if_br_netfilter_is_on_and_server_and_client_share_a_bridge_port()
    {
        Assert.SkipUnless(File.Exists("/proc/sys/net/bridge/bridge-nf-call-iptables"), "needs the kernel module br_netfilter");
        using var site = new Site(Own);
        Run("a", $"ip addr flush dev eth0; ip link add br0 up type bridge; ip link set eth0 master br0; ip addr add {Own}/24 dev br0");
        Run("a", "sysctl -qw net.bridge.bridge-nf-call-iptables=0");
        Assert.Null(Inspect());
        Run("a", "sysctl -qw net.bridge.bridge-nf-call-iptables=1");
        Assert.Contains("behind port eth0", Inspect(), StringComparison.Ordinal);

        Run("a", "ip link add guest up master br0 type veth peer name g");
        Run("a", $"ip neigh replace {Server} lladdr 02:00:00:00:00:01 dev br0");
        Run("a", "bridge fdb replace 02:00:00:00:00:01 dev guest master static");
        Assert.Null(Inspect());

        Run("a", "bridge fdb replace 02:00:00:00:00:01 dev eth0 master static; bridge fdb add 02:00:00:00:00:02 dev eth0 master static");
        Assert.Contains("behind port eth0", Inspect(), StringComparison.Ordinal);
    }

    [Fact]
    public void Other_traffic_is_forwarded_only_while_ip_forward_is_1()
    {
        using var site = new Site("10.78.0.2");
        AddPrivateNetwork();
        Run("c", $"ip route add 10.78.0.0/24 via {Own}");
        site.Open(Own);
        site.Await("datagrams are dropped", HasDropped);
        Assert.False(site.HasArrived());

        Run("a", "sysctl -qw net.ipv4.ip_forward=1");

        site.Await("datagrams arrive", site.HasArrived);
    }

    [Fact]
    public void Forwarding_that_is_on_for_every_interface_is_not_filtered()
    {
        using var site = new Site("10.78.0.2");
        AddPrivateNetwork();
        Run("a", "sysctl -qw net.ipv4.conf.default.forwarding=0; for each in $(ls /sys/class/net); do "
            + "[ $each = lo ] || echo 1 >/proc/sys/net/ipv4/conf/$each/forwarding; done");
        Run("c", $"ip route add 10.78.0.0/24 via {Own}");
        site.Open(Own);

        site.Await("datagrams are handled", () => site.HasArrived() || HasDropped());

        Assert.True(site.HasArrived());
    }

    [Theory]
    [InlineData("10.78.0.0/24 dev eth0", true)]
    [InlineData($"10.78.0.0/24 via {Own}", false)]
    public void Bridge_switches_other_traffic_but_does_not_route_it(string route, bool passes)
    {
        Assert.SkipUnless(File.Exists("/proc/sys/net/bridge/bridge-nf-call-iptables"), "needs the kernel module br_netfilter");
        using var site = new Site("10.78.0.2");
        AddPrivateNetwork();
        Run("a", "ip addr flush dev eth0; ip addr flush dev box; ip link add br0 up type bridge; ip link set eth0 master br0;"
            + $" ip link set box master br0; ip addr add {Own}/24 dev br0; ip addr add 10.78.0.1/24 dev br0;"
            + " sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.ipv4.conf.br0.send_redirects=0");
        Run("s", "ip link set eth0 down; ip route add default dev box");
        Run("c", $"ip route add {route}");
        site.Open(Own);

        site.Await("datagrams are handled", () => site.HasArrived() || HasDropped());

        Assert.Equal(passes, site.HasArrived());
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("ip route add 10.77.0.21 dev box", false)]
    public void Server_uses_the_node_as_its_gateway_but_its_address_does_not_pass_on_another_interface(string route, bool passes)
    {
        using var site = new Site("10.78.0.2");
        AddPrivateNetwork();
        Run("a", $"sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth0.rp_filter=0\n{route}");
        Run("s", "ip addr flush dev eth0; ip route add default dev box");
        Run("c", $"ip addr add {Server}/32 dev eth0; ip route add 10.78.0.0/24 via {Own} src {Server}");
        site.Open(Own);

        site.Await("datagrams are handled", () => site.HasArrived() || HasDropped());

        Assert.Equal(passes, site.HasArrived());
    }

    [Fact]
    public void Flow_that_another_program_DNATs_on_the_same_port_keeps_its_source_address()
    {
        using var site = new Site("10.96.0.10");
        Run("s", "ip addr add 10.77.0.22/24 dev eth0");
        Run("a", $"{Nft} '{{ type nat hook prerouting priority -100; }}'");
        Run("a", "nft add rule inet t c ip daddr 10.96.0.10 dnat ip to 10.77.0.22");
        Run("c", $"ip route add 10.96.0.10 via {Own}");
        site.Open("0.0.0.0");

        site.Await("datagrams arrive", site.HasArrived);

        Assert.Equal("10.77.0.3", site.Sender());
    }

    private static void AddPrivateNetwork()
    {
        Run("a", $"ip link add box up type veth peer name box netns {LabNetwork.NamespaceOf("s")}; ip addr add 10.78.0.1/24 dev box");
        Run("s", "ip addr add 10.78.0.2/24 dev box; ip link set box up");
        Run("s", "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.box.rp_filter=0");
    }

    private static bool HasDropped() =>
        !Run("a", "nft list counter inet haactors_forward other_traffic").Contains("packets 0 ", StringComparison.Ordinal);

    private static string? Inspect()
    {
        IReadOnlyDictionary<string, string>? causes = null;
        NamespaceThread.Start("a", () => causes = ForwardingInspection.Run([Frontend(Own)], _ => [Site.PoolServer])).Join();
        return causes!.GetValueOrDefault("logs");
    }

    private static FrontendSettings Frontend(string bind) => new("logs", [], "logs", 1, new TrafficTimeouts(default, default, default))
    {
        Kernel = new KernelSettings([new IPEndPoint(IPAddress.Parse(bind), 514)]),
    };

    private static string Run(string host, string script) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "sh", "-ec", script);

    /// <summary>The node's machine "a", a server "s", and a client "c" that sends datagrams from one port while the test waits.</summary>
    private sealed class Site : IDisposable
    {
        public static readonly PoolServer PoolServer = new("s1", new IPEndPoint(IPAddress.Parse(Server), 514), 1);

        private readonly IDisposable _hosts;
        private readonly IPEndPoint _target;
        private readonly UdpClient _client;
        private readonly UdpClient _server;
        private KernelForwarding? _forwarding;

        public Site(string target)
        {
            Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
            _hosts = LabFixture.Hosts(("a", $"{Own}/24"), ("c", "10.77.0.3/24"), ("s", $"{Server}/24"));
            Run("a", "sysctl -qw net.ipv4.ip_forward=0 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0");
            (_target, _client, _server) = (new IPEndPoint(IPAddress.Parse(target), 514), Bind("c", 0), Bind("s", 514));
        }

        public NodeProblems Problems { get; } = new(TimeProvider.System);

        public void Open(string bind) => NamespaceThread.Start("a", () =>
        {
            _forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance, problems: Problems);
            _forwarding.ReplacePool(new ServerPool("logs", BalanceAlgorithm.RoundRobin, [PoolServer]));
            _forwarding.Open(Frontend(bind));
        }).Join();

        /// <summary>Also polls the counters, as the node does.</summary>
        public void Await(string what, Func<bool> condition) => Poll.Until(
            () =>
            {
                _client.Send("x"u8, _target);
                _ = _forwarding?.Read();
                return condition();
            },
            LabFixture.ResponseTimeout,
            what);

        public bool HasArrived() => _server.Available > 0;

        public string Sender()
        {
            IPEndPoint? sender = null;
            _server.Receive(ref sender);
            return sender.Address.ToString();
        }

        public void Stop() => _forwarding?.Dispose();

        public void Dispose()
        {
            Stop();
            _client.Dispose();
            _server.Dispose();
            _hosts.Dispose();
        }

        private static UdpClient Bind(string host, int port)
        {
            UdpClient? socket = null;
            NamespaceThread.Start(host, () => socket = new UdpClient(port)).Join();
            return socket!;
        }
    }
}
