using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

/// <summary>The sites a.test, b.test and c.test, with the backends a, b and c. Each has the same two servers.</summary>
internal static class SampleSites
{
    public const string First = "10_0_0_21_80", Second = "10_0_0_22_80";

    public static readonly string[] Names = ["a", "b", "c"];

    private static readonly BackendSettings Backend = Samples.Backend with
    {
        Servers = [new(First, "10.0.0.21", 80, 100, false), new(Second, "10.0.0.22", 80, 100, false)],
    };

    public static NodeConfiguration Settings { get; } = Samples.Settings("h1", Samples.Vips(1)) with
    {
        Frontends = [Samples.Frontend with { Backend = "a", ServerNames = [new("b.test", "b"), new("c.test", "c")] }],
        Backends = [.. Names.Select(name => Backend with { Name = name, Title = $"{name}.test" })],
        Sites = [.. Names.Select(name => new SiteSettings([$"{name}.test"], false, [new("", name)]))],
    };

    /// <summary>One frontend for the backend a, which is a service if it has a protocol.</summary>
    public static NodeConfiguration OnlyFrontend(string? protocol) =>
        Settings with { Sites = [], Frontends = [Samples.Frontend with { Backend = "a", ServiceProtocol = protocol }] };

    /// <summary>The node has checked all backends, and found no usable server in those that are named by the letters.</summary>
    public static ClusterSnapshot Failing(this ClusterSnapshot snapshot, string node, string backends)
    {
        snapshot = snapshot.Reporting(node, report => report with { EmptyBackends = [.. Names.Where(backends.Contains)] });
        return Names.Aggregate(snapshot, (all, name) => all.With(new ClusterMessages.HealthReport(
            node, 1, all.Reports[node].Version, name, [new(First, backends.Contains(name) ? "down" : "up", "L4OK", "", 0, 0)])));
    }
}
