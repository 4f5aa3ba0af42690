using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Stats;

public sealed class ReportChangesTests
{
    private readonly ReportChanges _worker = new(), _node = new();

    [Fact]
    public void Backend_is_reported_only_while_its_counters_change()
    {
        using var proxy = new ProxyFixture(loops: 1);
        using var listener = proxy.Listen();
        proxy.UseServers(listener);
        for (var sessions = 1; sessions <= 2; sessions++)
        {
            using var client = proxy.Connect();
            using var server = Accept(listener);
            server.SendText("hello");
            client.Expect("hello");

            Assert.Equal(1, Report(proxy.Plane.ReadCounters()).Sent);
            WaitUntil(() => Report(proxy.Plane.ReadCounters()).Sent == 0, "the backend is left out");
            var known = Report(proxy.Plane.ReadCounters()).Known.Servers.Single();
            Assert.Equal((sessions, sessions), (known.Total, known.Exchanges.Connects));
            var age = known.Exchanges.SinceLast;
            WaitUntil(() => known.Exchanges.SinceLast > age, "the last session ages without a report");
        }
    }

    [Fact]
    public void Node_follows_added_and_removed_backends()
    {
        foreach (var names in new[] { "ab", "ab", "ac", "c", "" })
        {
            var counters = new DataPlaneCounters([], [.. names.Select(name => new BackendCounters($"{name}", 0))]);
            Assert.Equal(names, string.Concat(Report(counters).Known.Backends.Select(backend => backend.Backend)));
        }
    }

    private (int Sent, DataPlaneCounters Known) Report(DataPlaneCounters counters)
    {
        var report = _worker.Omit(new WorkerReport(counters, []));
        return (report.Counters.Backends.Length, _node.Restore(report));
    }
}
