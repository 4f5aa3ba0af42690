using System.Globalization;
using System.Net;
using HaActors.Lab.Network;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The hosts of the proxy benchmark, on one switch with an MTU of 1500: two nodes, one host for the other proxies, the clients and the
/// servers.
/// </summary>
internal sealed class BenchNetwork : IDisposable
{
    public const string Peer = "peer", Client = "client", Origin = "origin";

    /// <summary>The default of Linux. The machine's own default does not affect the benchmark.</summary>
    public const string DefaultCongestionControl = "cubic";

    public const int PrefixLength = 24;

    private const string ClientAddress = "10.77.0.2";

    private readonly InterruptCleanup _cleanup;

    public BenchNetwork(LabCluster cluster, LabCluster? earlier)
    {
        LabNetwork.EnsureRoot();
        (string Name, string Address)[] others =
        [
            .. earlier?.ListHosts(PrefixLength) ?? [],
            (Peer, $"{PeerAddress}/{PrefixLength}"),
            (Client, $"{ClientAddress}/{PrefixLength}"),
            (Origin, $"{Endpoints.Web[0].Address}/{PrefixLength}"),
        ];
        var hosts = cluster.CreateNetwork(PrefixLength, others);
        _cleanup = new InterruptCleanup();
        foreach (var server in Endpoints.Web[1..])
            RunIp(Origin, "addr", "add", $"{server.Address}/{PrefixLength}", "dev", "eth0");
        // More specific than the route of the subnet, and it covers every address of the benchmark.
        foreach (var host in hosts.Keys)
            RunIp(host, "route", "add", "10.77.0.0/25", "dev", "eth0", "congctl", DefaultCongestionControl);
    }

    public static IPAddress Vip { get; } = IPAddress.Parse("10.77.0.100");

    public static IPAddress EarlierVip { get; } = IPAddress.Parse("10.77.0.101");

    public static IPAddress PeerAddress { get; } = IPAddress.Parse("10.77.0.3");

    /// <summary>Selects the algorithm with which a host sends on new connections of clients.</summary>
    public static void SetCongestionControl(string host, string algorithm) =>
        RunIp(host, "route", "replace", ClientAddress, "dev", "eth0", "congctl", algorithm);

    /// <summary>
    /// Returns the packets that the host of a process has sent. Like a network card, the interface accepts up to 64 kB as one packet.
    /// </summary>
    public static long ReadSentPackets(int process)
    {
        const int SentPacketsField = 10;    // proc_pid_net(5), dev; the name is field 0
        var fields = File.ReadLines($"/proc/{process}/net/dev")
            .Select(line => line.Split((char[])[' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .First(each => each[0] == "eth0");
        return long.Parse(fields[SentPacketsField], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns a command that runs a program on a host.</summary>
    public static string[] OnHost(string host, params string[] command) =>
        ["ip", "netns", "exec", LabNetwork.NamespaceOf(host), .. command];

    public void Dispose()
    {
        LabNetwork.Remove();
        _cleanup.Dispose();
    }

    private static void RunIp(string host, params string[] arguments) =>
        Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. arguments]);
}
