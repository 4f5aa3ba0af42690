using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Handover.HandoverSite;

namespace HaActors.Lab.Tests.Profiles;

/// <summary>The hosts of a <see cref="NetworkProfile"/>: the pair h1 and h2, a bystander h3, a server and the clients.</summary>
internal sealed class ProfileNetwork : IDisposable
{
    public const string Server = "10.77.0.3:7000";
    public const string InsideVip = "10.88.0.101";
    public const string OtherVip = "10.77.0.102";

    // With a source filter, h1 offers this segment size, so that a client can tell which node has accepted it.
    private const int MarkedMss = 1000;

    public static readonly string[] Pair = ["h1", "h2"];

    private readonly IDisposable _lab = LabFixture.Hosts(
        ("h1", "10.77.0.11/24"), ("h2", "10.77.0.12/24"), ("h3", "10.77.0.13/24"),
        ("server", "10.77.0.3/24"), ("near", "10.77.0.1/24"), ("far", "10.99.0.2/24"));

    public ProfileNetwork(NetworkProfile profile)
    {
        Profile = profile;
        Ip("far", "link", "set", "eth0", "down");
        SetOnPair("net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        switch (profile)
        {
            case NetworkProfile.SynCookies:
                SetOnPair("net.ipv4.tcp_syncookies=2");
                break;
            case NetworkProfile.StrictRpFilter:
                AddClientNetwork(InsideVip, new() { ["h1"] = "10.88.0.11/24", ["h2"] = "10.88.0.12/24" });
                SetOnPair("net.ipv4.conf.all.rp_filter=1");
                break;
            case NetworkProfile.SourceFilter:
                Drop("filter", Pair.Select(host => $"iifname {host} ip saddr != {{ {LabCluster.AddressOf(host)}, {Vip} }}"));
                Ip("h1", "route", "add", "10.77.0.1", "dev", "eth0", "advmss", $"{MarkedMss}");
                break;
            case NetworkProfile.RoutedClients:
                AddClientNetwork("10.88.0.1", new() { ["near"] = "10.88.0.1/24" });
                Run("near", "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv4.neigh.eth0.delay_first_probe_time=1200");
                Array.ForEach(Pair, host => Ip(host, "route", "add", "default", "via", "10.77.0.1"));
                break;
            case NetworkProfile.Ipv6:
                foreach (var (index, host) in Pair.Append("near").Index())
                    Ip(host, "addr", "add", $"fd77::{index + 1}/64", "dev", "eth0", "nodad");
                Poll.Until(() => !Pair.Any(LabNetwork.HasTentativeAddress), LabFixture.ResponseTimeout, "link-local addresses");
                break;
        }
    }

    public NetworkProfile Profile { get; }

    public string ClientHost { get; private set; } = "near";

    public bool IsV6 => Profile == NetworkProfile.Ipv6;

    public string Vip => IsV6 ? "fd77::101" : "10.77.0.101";

    public string Prefix => $"{Vip}/{(IsV6 ? 64 : 24)}";

    public IPEndPoint Frontend => new(IPAddress.Parse(Vip), 700);

    /// <summary>Silences a host without a loss of carrier, and then ends its processes.</summary>
    public static void Lose(string host)
    {
        Drop("lost", [$"iifname \"{host}*\"", $"oifname \"{host}*\""]);
        foreach (var process in LabNetwork.ListProcesses(host))
            LabNative.Signal(process, LabNative.SigKill);
    }

    /// <summary>Cuts the path between the two nodes. Both still reach the clients.</summary>
    public static void Split() => Drop("split", ["iifname h1 oifname h2", "iifname h2 oifname h1"]);

    /// <summary>Whether h1 has accepted the connection behind a source filter, where no product can keep it across a move.</summary>
    public static bool EndsWithMove(Socket client)
    {
        const int tcpMaxSeg = 2;
        Span<byte> mss = stackalloc byte[sizeof(int)];
        client.GetRawSocketOption((int)SocketOptionLevel.Tcp, tcpMaxSeg, mss);
        return BitConverter.ToInt32(mss) <= MarkedMss;
    }

    public bool IsOwner(string host) => LabNetwork.ReadAddresses(host, IsV6).Contains(Vip);

    public void Dispose() => _lab.Dispose();

    private static void SetOnPair(params string[] settings) => Array.ForEach(Pair, host => Run(host, ["sysctl", "-qw", .. settings]));

    private static void Drop(string table, IEnumerable<string> matches) => LabNetwork.RunSwitchNft(
        $"table bridge t_{table} {{ chain frames {{ type filter hook forward priority 0; {string.Join(" drop; ", matches)} drop; }}; }}");

    private void AddClientNetwork(string gateway, Dictionary<string, string> hosts)
    {
        ClientHost = "far";
        hosts[ClientHost] = "10.88.0.2/24";
        LabNetwork.AddSecondNetwork(hosts);
        Ip(ClientHost, "route", "add", "default", "via", gateway);
    }
}
