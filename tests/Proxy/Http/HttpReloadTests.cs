using System.Net;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests how a frontend change affects clients that stay connected.</summary>
public sealed class HttpReloadTests
{
    [Fact]
    public void New_rules_apply_to_the_next_request_of_an_open_connection()
    {
        using var plane = new HttpProxyFixture();
        (var client, _) = plane.CompleteRequest();
        plane.Plane.OpenFrontend(plane.Frontend with { Http = Denying() });

        client.SendText(Get);
        Assert.StartsWith("HTTP/1.1 403 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Reload_to_mode_tcp_closes_an_open_http_connection_after_its_next_response()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        plane.Plane.OpenFrontend(plane.Frontend with { Http = null });

        client.SendText(Get);
        server.Expect(Get);
        server.SendText(Ok);
        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());
    }

    [Fact]
    public void Draining_node_closes_a_keep_alive_connection_after_its_next_response()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        plane.SetStopping(true);

        client.SendText(Get);
        server.Expect(Get);
        server.SendText(Ok);
        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());
    }

    [Fact]
    public void Connection_to_an_address_that_has_moved_closes_after_its_next_response()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();

        Exchange(draining: IPAddress.Parse("10.77.0.101"));
        client.Expect(Ok);
        Exchange(draining: IPAddress.Loopback);
        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());

        void Exchange(IPAddress draining)
        {
            plane.Plane.SetDrainingAddresses([draining]);
            plane.Plane.RunOnEveryLoop((_, _) => { });
            client.SendText(Get);
            server.Expect(Get);
            server.SendText(Ok);
        }
    }

    // Loops never compile expressions: it would hold up their traffic, and one that failed would end the process.
    [Fact]
    public void Reload_with_an_invalid_regex_leaves_the_frontend_unchanged()
    {
        using var plane = new HttpProxyFixture();
        var condition = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Regex, ["("], false);
        Assert.ThrowsAny<ArgumentException>(
            () =>
                plane.Plane.OpenFrontend(
                    plane.Frontend with { Http = new HttpSettings { Rules = [new HttpRule(condition, new DenyAction(403))] } }));

        plane.CompleteRequest();
    }

    private static HttpSettings Denying() => new() { Rules = [new HttpRule(null, new DenyAction(403))] };
}
