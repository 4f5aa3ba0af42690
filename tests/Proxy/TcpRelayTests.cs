using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Backends;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

public sealed class TcpRelayTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void Data_is_relayed_and_counted_in_both_directions()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        client.SendText("question");
        server.Expect("question");
        server.SendText("longer answer");
        client.Expect("longer answer");

        WaitUntil(() => plane.Www is { BytesIn: 8, BytesOut: 13, Sessions: 1, Total: 1, Refused: 0 }, "counters of the frontend");
        WaitUntil(() => plane.Server("s1") is { BytesIn: 8, BytesOut: 13, Sessions: 1, Total: 1 }, "counters of the server");
    }

    [Fact]
    public void Bytes_between_urgent_data_and_the_FIN_are_forwarded()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        plane.Plane.RunOnEveryLoop((_, _) =>
        {
            server.Send("before !"u8, SocketFlags.OutOfBand);
            server.SendText("after");
            server.Shutdown(SocketShutdown.Send);
        });

        Assert.Equal("before after", client.ReceiveToEnd());
    }

    [Fact]
    public void Server_can_send_data_before_the_client_does()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        server.SendText("220 ready");
        client.Expect("220 ready");
    }

    [Fact]
    public void Half_closed_client_still_gets_the_reply()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        client.SendText("all of it");
        client.Shutdown(SocketShutdown.Send);
        server.Expect("all of it");
        server.ExpectEof();
        server.SendText("answer");
        client.Expect("answer");
        server.Dispose();
        client.ExpectEof();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientClosed) == 1, "the outcome");
    }

    [Fact]
    public void Server_that_half_closed_still_receives_client_data()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        server.SendText("bye");
        server.Shutdown(SocketShutdown.Send);
        client.Expect("bye");
        client.ExpectEof();
        client.SendText("late");
        server.Expect("late");
        client.Dispose();
        server.ExpectEof();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerClosed) == 1, "the outcome");
    }

    [Fact]
    public void Reset_of_the_client_reaches_the_server()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var client = plane.Connect();
        using var server = Accept(listener);

        client.Abort();
        server.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientReset) == 1, "the outcome");
    }

    [Fact]
    public void Reset_of_the_server_reaches_the_client()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        var server = Accept(listener);

        server.Abort();
        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerReset) == 1, "the outcome");
    }

    [Fact]
    public void Client_reset_after_a_half_close_ends_the_session()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var client = plane.Connect();
        using var server = Accept(listener);

        client.Shutdown(SocketShutdown.Send);
        server.ExpectEof();
        client.Abort();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientReset) == 1, "the outcome");
        Assert.Throws<SocketException>(() => server.SendText("too late"));
    }

    [Fact]
    public void Idle_client_is_disconnected_after_the_client_timeout()
    {
        using var plane = new ProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, Short, TestTimeout));
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientTimeout) == 1, "the outcome");
    }

    [Fact]
    public void Idle_server_is_disconnected_after_the_server_timeout()
    {
        using var plane = new ProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, TestTimeout, Short));
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerTimeout) == 1, "the outcome");
    }

    [Fact]
    public void Client_timeout_does_not_apply_after_half_close()
    {
        using var plane = new ProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, Short, 4 * Short));
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();

        client.Shutdown(SocketShutdown.Send);
        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerTimeout) == 1, "the outcome");
    }

    [Fact]
    public void Client_is_reset_immediately_when_the_backend_has_no_servers()
    {
        using var plane = new ProxyFixture();
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.Www is { Refused: 1, Sessions: 0, Total: 1 }, "the refusal");
        WaitUntil(() => plane.OutcomeCount(SessionOutcome.NoServer) == 1, "the outcome");
    }

    [Fact]
    public void Server_with_a_full_accept_queue_causes_a_connect_timeout()
    {
        using var plane = new ProxyFixture(timeouts: new TrafficTimeouts(Short, TestTimeout, TestTimeout));
        using var full = new FullServer();
        plane.Plane.ReplacePool(Pool(0, full.Listener) with { Balancing = new() { Retries = 0 } });
        using var client = plane.Connect();

        client.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ConnectTimeout) == 1, "the outcome");
    }
}
