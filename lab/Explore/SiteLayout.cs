using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore;

/// <summary>
/// The hosts, addresses and configuration of the cluster that the fault explorer tests. Cluster and VRRP timing are left at their defaults.
/// </summary>
internal static class SiteLayout
{
    /// <summary>The host of all backend servers, so that a fault of a node does not affect them.</summary>
    public const string Servers = "servers";

    public const string ServerAddress = "10.77.0.3";
    public const int ServerPort = 8080;
    public const int ServicePort = 80;

    /// <summary>A frontend that the measured clients do not use, so that a command may close it.</summary>
    public static FrontendState SpareFrontend { get; } = new("spare", 81);

    public static List<string> NodeNames(int count) => LabCluster.NodeNames(count);

    public static string AddressOf(string node) => LabCluster.AddressOf(node);

    /// <summary>Returns one VIP more than there are nodes, so that the VIPs cannot be distributed evenly.</summary>
    public static List<string> VipAddresses(int nodes) => [.. Enumerable.Range(101, nodes + 1).Select(number => $"10.77.0.{number}")];

    /// <summary>
    /// The settings that random commands may change. Server s1 is excluded, so that no combination of values stops the service.
    /// </summary>
    public static List<Setting> CreateSettings(IReadOnlyList<string> nodes) =>
    [
        new Drain(nodes[0]), new Drain(nodes[^1]), new Pin("v1"), new Pin("v2"),
        new ServerState("app", "s2"), new ServerWeight("app", "s2"), new ServerWeight("app", "s3"), SpareFrontend, new Ban(),
    ];

    /// <summary>The file that all nodes share. Every second VIP requires the backend.</summary>
    /// <param name="revision">Each revision replaces a server and a frontend.</param>
    /// <param name="hasRequires">False if no VIP requires the backend.</param>
    public static string BuildConfig(IReadOnlyList<string> nodes, int revision, bool hasRequires = true)
    {
        var vips = VipAddresses(nodes.Count).Select((address, i) =>
            $$"""v{{i + 1}} { id = {{51 + i}}, addresses = ["{{address}}/24"], requires = [{{(hasRequires && i % 2 == 0 ? "app" : "")}}] }""");
        var servers = new[] { "s1", "s2", "s3", $"r{revision}" }.Select(name => $"{name}.address = \"{ServerAddress}:{ServerPort}\"");
        return $$"""
            ha {
              node.shutdown-timeout = 1s
              cluster { name = lab, down-after = 3s, seeds = {{LabCluster.FormatSeeds(nodes.Select(AddressOf))}} }
              vips { {{string.Join(", ", vips)}} }
              frontends {
                www { bind = ["*:{{ServicePort}}"], backend = app }
                {{SpareFrontend.Frontend}} { bind = ["*:{{SpareFrontend.Port}}"], backend = app }
                r{{revision}} { bind = ["*:{{1000 + revision}}"], backend = app }
              }
              backends.app {
                check { type = tcp, inter = 2s, fastinter = 200ms, downinter = 200ms }
                servers { {{string.Join(", ", servers)}} }
              }
            }

            """;
    }
}
