using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Stick;

namespace HaActors.Proxy.Tests.Backends;

public sealed class RemovedServersTests
{
    [Fact]
    public void Removed_servers_and_their_stick_entries_are_discarded_but_their_sessions_still_count_in_the_totals()
    {
        using var plane = new DataPlane(loops: 1);
        EventLoop? loop = null;
        plane.RunOnEveryLoop((each, _) => loop = each);
        var backend = new SharedBackend("app", [loop!]);
        var stick = new StickTable(new StickSettings(StickKey.Source, "", 1000, TimeSpan.FromHours(1)));
        PlannedServer Use(string name)
        {
            var pool = new ServerPool("app", BalanceAlgorithm.RoundRobin, [Server(name)]) { Members = [Server(name), Server("down")] };
            var planned = backend.CreatePlan(pool, stick).Servers[0];
            Assert.InRange(planned.Number, 0, 300);
            planned.Load.TryAcquire(ServerLoad.NoLimit);
            planned.Cells[0].Add(ServerCounter.Connected, 1);
            return planned;
        }

        Use("busy");
        Use("gone").Load.Release();
        stick.Merge(new StickEntry("app", "10.0.0.1", "busy", 1), now: 1);
        stick.Merge(new StickEntry("app", "10.0.0.2", "gone", 1), now: 1);
        Use("down").Load.Release();
        for (var i = 0; i < 1000; i++)
            Use($"s{i}").Load.Release();

        var servers = backend.ReadCounters().Servers;
        Assert.InRange(servers.Length, 3, 300);
        Assert.Equal(1, stick.Count(now: 1));
        Assert.Equal(1003, servers.Sum(server => server.Total));
        Assert.Empty(new[] { "busy", "down" }.Except(servers.Select(server => server.Server)));
    }

    private static PoolServer Server(string name) => new(name, new IPEndPoint(IPAddress.Loopback, 80), 1);
}
