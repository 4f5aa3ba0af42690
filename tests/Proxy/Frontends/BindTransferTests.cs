using System.Net;
using System.Net.Sockets;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class BindTransferTests
{
    [Fact]
    public void Frontend_that_takes_over_a_port_accepts_the_connections_queued_on_that_port()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.OpenFrontend(plane.Frontend with { MaxConnections = 1 });
        using var first = plane.Connect();
        using var firstServer = Accept(listener);
        using var queued = plane.Connect();

        plane.Plane.OpenFrontend(plane.Frontend with { Name = "renamed" });

        queued.SendText("still there");
        using var server = Accept(listener);
        server.Expect("still there");
        Assert.Equal(
            [("renamed", true), ("www", false)], plane.Plane.ReadCounters().Frontends.Select(each => (each.Frontend, each.IsOpen)));
    }

    [Fact]
    public void Reload_moves_one_port_to_another_frontend_and_closes_the_other()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var (taken, dropped) = (plane.Frontend.Binds[0], FreePort());
        plane.Plane.OpenFrontend(plane.Frontend with { Binds = [taken, dropped] });

        plane.Plane.Apply(ProxyConfiguration.Empty with
        {
            Frontends = [plane.Frontend with { Binds = [FreePort()] }, plane.Frontend with { Name = "other", Binds = [taken] }],
            Pools = [KeyValuePair.Create("app", Pool(0, listener))],
        });

        Assert.True(Accepts(taken));
        Assert.False(Accepts(dropped));
    }

    private static bool Accepts(IPEndPoint endpoint)
    {
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            client.Connect(endpoint);
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return false;
        }
    }
}
