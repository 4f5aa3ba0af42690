using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Frontends;

/// <summary>Tests frontends that share a port or hand it over to each other in a reload.</summary>
public sealed class PortChangeTests : IDisposable
{
    private const int Connections = 20;

    private static readonly TrafficTimeouts Timeouts = new(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5));

    private readonly DataPlane _plane = new(2);
    private readonly IPEndPoint _one = FreePort();
    private readonly IPEndPoint _other = FreePort();

    [Fact]
    public void Specific_bind_takes_precedence_over_a_wildcard_bind()
    {
        Open("all", new IPEndPoint(IPAddress.Any, _one.Port));
        Open("one", _one);

        Connect(_one, "one");
    }

    [Fact]
    public void Bind_can_change_from_the_wildcard_to_a_specific_address_and_back()
    {
        var all = new IPEndPoint(IPAddress.Any, _one.Port);
        Open("www", all);

        Open("www", _one);
        Open("www", all);

        Connect(new IPEndPoint(IPAddress.Parse("127.0.0.2"), _one.Port), "www");
    }

    [Fact]
    public void Frontend_can_bind_the_wildcard_and_a_specific_address_on_the_same_port()
    {
        Open("www", new IPEndPoint(IPAddress.Any, _one.Port), _one);

        Connect(_one, "www");
    }

    [Fact]
    public void Port_moved_to_another_frontend_serves_only_the_new_frontend()
    {
        Open("a", _one);
        Open("b", _other);

        Open("a", _other);
        Connect(_other, "a");
        Open("b", _one);

        Connect(_one, "b");
    }

    public void Dispose() => _plane.Dispose();

    private void Open(string name, params IPEndPoint[] binds) => _plane.OpenFrontend(new(name, [.. binds], "app", 100, Timeouts));

    /// <summary>There are no servers, so connections are accepted, counted and reset.</summary>
    private void Connect(IPEndPoint endpoint, string expected)
    {
        var before = Accepted(expected);
        for (var i = 0; i < Connections; i++)
        {
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                client.Connect(endpoint);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
            {
                // The reset arrived before the connecting thread resumed.
                continue;
            }

            client.ExpectReset();
        }

        Assert.Equal(before + Connections, Accepted(expected));
    }

    private long Accepted(string name) => _plane.ReadCounters().Frontends.Single(frontend => frontend.Frontend == name).Total;
}
