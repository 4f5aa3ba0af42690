using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>
/// The benchmark's hosts on one switch, and the VIP that they share. Each host serves a test page itself. Contenders that proxy connections
/// get the same page from a separate backend server, which never fails.
/// </summary>
internal static class Segment
{
    public const string Client = "client";
    public const string Address = "10.77.0.101";

    /// <summary>The port on which clients request the page.</summary>
    public const int Port = 7000;

    /// <summary>The server that never fails, listening on <see cref="Port"/>.</summary>
    public const string ServerAddress = "10.77.0.3";

    private const string Server = "server";

    public static readonly string[] Hosts = ["h1", "h2", "h3"];

    public static string AddressOf(string host) => $"10.77.0.{11 + Array.IndexOf(Hosts, host)}";

    /// <param name="hostsServe">True if the hosts serve clients themselves.</param>
    /// <returns>The servers.</returns>
    public static IReadOnlyList<IDisposable> Create(bool hostsServe)
    {
        var hosts = Hosts.ToDictionary(host => host, host => $"{AddressOf(host)}/24");
        hosts[Client] = "10.77.0.1/24";
        hosts[Server] = $"{ServerAddress}/24";
        LabNetwork.Create(hosts);
        return [.. (hostsServe ? Hosts : [Server]).Select(host => PageServer.Start(host, Port))];
    }
}
