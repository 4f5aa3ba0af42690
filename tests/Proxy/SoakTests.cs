using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

[Collection(Exclusive.Name)]
[Trait("Tier", "Full")]
public sealed class SoakTests
{
    // For a run of several minutes, use ./ha bench soak.
    [Fact]
    public void Randomly_aborted_sessions_leak_nothing_and_are_all_counted()
    {
        var report = new TrafficSoak(seed: 7, clientsPerMode: 2).Run(TimeSpan.FromSeconds(8), sessions: 1000);

        Assert.Empty(report.Faults);
        Assert.InRange(report.Sessions, 1000, long.MaxValue);
        // The soak test is only meaningful if sessions ended in many different ways.
        Assert.All(report.Frontends, each => Assert.InRange(each.Outcomes.Count(count => count > 0), 5, int.MaxValue));
    }

    [Fact]
    public void Thousand_concurrent_sessions_each_receive_their_own_data()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);

        var clients = Enumerable.Range(0, 1000).Select(_ => plane.Connect()).ToList();
        for (var i = 0; i < clients.Count; i++)
            clients[i].SendText($"{i:0000}");
        var servers = Enumerable.Range(0, 1000).Select(_ => Accept(listener)).ToList();
        var number = new byte[4];
        foreach (var server in servers)
        {
            Assert.Equal(4, server.Receive(number));
            server.Send(number);
        }

        Assert.Equal(1000, plane.Www.Sessions);
        for (var i = 0; i < clients.Count; i++)
            clients[i].Expect($"{i:0000}");
        clients.ForEach(client => client.Dispose());
        servers.ForEach(server => server.Dispose());
        WaitUntil(() => plane.Www.Sessions == 0, "all sessions to end");
    }
}
