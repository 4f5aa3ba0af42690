using System.Globalization;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

/// <summary>Tests TCP keepalive on idle connections, using the timers shown in /proc/net/tcp.</summary>
public sealed class KeepAliveTests
{
    // proc_net_tcp.rst: type 2 is "another timer". On an idle established connection that is the SO_KEEPALIVE timer.
    private const string KeepAliveTimer = "02";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Keepalive_setting_applies_to_both_sides_of_a_session(bool isEnabled)
    {
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.CloseFrontend("www");
        plane.Plane.OpenFrontend(plane.Frontend with { TcpKeepAlive = isEnabled });
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(0, listener) with { Balancing = new BalanceSettings { TcpKeepAlive = isEnabled } });
        using var client = plane.Connect();
        client.SendText("now");
        using var server = Accept(listener);
        server.Expect("now");
        server.SendText("then");
        client.Expect("then");

        Poll.Until(
            () => HasKeepAliveTimer(client) == isEnabled && HasKeepAliveTimer(server) == isEnabled, TestTimeout);
    }

    [Fact]
    public void Client_gets_its_first_probe_after_the_idle_time_of_the_frontend()
    {
        const int TicksPerSecond = 100;
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.CloseFrontend("www");
        plane.Plane.OpenFrontend(plane.Frontend with { TcpKeepAlive = true, TcpKeepAliveIdle = TimeSpan.FromMinutes(1) });
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(0, listener));
        using var client = plane.Connect();
        using var server = Accept(listener);

        Poll.Until(() => HasKeepAliveTimer(client), TestTimeout);
        Assert.InRange(Convert.ToInt64(ReadTimer(client)![1], 16), 1, 60 * TicksPerSecond);
    }

    [Fact]
    public void Request_that_keeps_its_slot_without_a_client_probes_its_server()
    {
        using var proxy = new HttpProxyFixture(maxConnections: 1);
        var (client, server) = proxy.StartRequest(HttpProxyFixture.Get);
        Assert.False(HasKeepAliveTimer(server));

        client.Abort();

        Poll.Until(() => HasKeepAliveTimer(server), TestTimeout);
    }

    /// <summary>Whether the proxy's end of a connection has the timer.</summary>
    private static bool HasKeepAliveTimer(Socket other) => ReadTimer(other)?[0] == KeepAliveTimer;

    /// <summary>Returns the type and the remaining ticks of the timer at the proxy's end of a connection.</summary>
    private static string[]? ReadTimer(Socket other)
    {
        var (own, peer) = (Shown(other.RemoteEndPoint!), Shown(other.LocalEndPoint!));
        var line = File.ReadLines("/proc/net/tcp")
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(words => words[1] == own && words[2] == peer);
        return line?[5].Split(':');

        static string Shown(EndPoint end) => $"0100007F:{((IPEndPoint)end).Port.ToString("X4", CultureInfo.InvariantCulture)}";
    }
}
