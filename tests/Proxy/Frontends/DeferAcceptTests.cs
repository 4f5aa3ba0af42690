using System.Net.Sockets;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Frontends;

/// <summary>Tests frontends that leave a connection in the kernel until the client sends data.</summary>
public sealed class DeferAcceptTests
{
    [Fact]
    public void Client_is_accepted_when_it_sends_data_or_after_a_delay_if_it_sends_nothing()
    {
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.CloseFrontend("www");
        plane.Plane.OpenFrontend(plane.Frontend with { DeferAccept = true });
        using var listener = plane.Listen();
        plane.UseServers(listener);

        using var silent = plane.Connect();
        using var client = plane.Connect();
        client.SendText("now");
        using var server = Accept(listener);
        server.Expect("now");
        Assert.Equal(1, plane.Www.Total);

        using var late = Accept(listener);
        late.SendText("well?");
        silent.Expect("well?");
    }

    // A reload can turn the setting on or off for a port that stays open.
    [Fact]
    public void Defer_accept_can_be_turned_on_and_off_while_the_frontend_is_listening()
    {
        using var plane = new ProxyFixture(loops: 2);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.OpenFrontend(plane.Frontend with { DeferAccept = true });
        using var silent = plane.Connect();
        using var client = plane.Connect();
        client.SendText("now");
        using var server = Accept(listener);
        server.Expect("now");
        Assert.Equal(1, plane.Www.Total);

        plane.Plane.OpenFrontend(plane.Frontend);
        for (var i = 0; i < 4; i++)
        {
            using var other = plane.Connect();
            using var first = Accept(listener);
            first.SendText("220 ready");
            // The earlier silent client may be accepted first.
            if (other.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectRead))
                other.Expect("220 ready");
        }
    }
}
