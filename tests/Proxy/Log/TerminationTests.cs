using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Backends;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Log;

/// <summary>Tests the logged termination codes in mode tcp (docs/operations/troubleshooting.md, "Termination codes").</summary>
public sealed class TerminationTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void Server_reset_during_transfer_logs_SD()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        var server = Accept(listener);
        server.SendText("half");
        client.Expect("half");
        server.Abort();

        Assert.Matches(@" app/s1 0/\d+/\d+ 4 SD 1/1/1/1/0 0/0$", plane.NextLogLine());
        client.ExpectReset();
    }

    // The kernel closes the connections of a dead process normally, and mode tcp cannot know that the data is incomplete.
    [Fact]
    public void Server_that_closes_with_FIN_mid_transfer_logs_a_normal_termination()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using (var server = Accept(listener))
            server.SendText("half");

        client.Expect("half");
        client.ExpectEof();
        client.Dispose();
        Assert.Matches(@" 4 -- ", plane.NextLogLine());
    }

    [Fact]
    public void Client_reset_during_transfer_logs_CD()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var client = plane.Connect();
        using var server = Accept(listener);
        client.Abort();

        Assert.Contains(" CD ", plane.NextLogLine());
    }

    [Theory]
    [InlineData(true, " cD ")]
    [InlineData(false, " sD ")]
    public void Idle_session_logs_the_side_whose_timeout_expired(bool client, string code)
    {
        using var plane = new ProxyFixture(
            loops: 1,
            timeouts: new TrafficTimeouts(TestTimeout, client ? Short : TestTimeout, client ? TestTimeout : Short),
            logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var silent = plane.Connect();
        using var server = Accept(listener);

        Assert.Contains(code, plane.NextLogLine());
        silent.ExpectReset();
    }

    [Fact]
    public void Backend_without_servers_logs_SC_and_NOSRV()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var client = plane.Connect();

        Assert.Matches(@" www app/<NOSRV> -1/-1/\d+ 0 SC 1/1/0/0/0 0/0$", plane.NextLogLine());
        client.ExpectReset();
    }

    [Fact]
    public void Refused_server_connection_logs_SC_and_the_retry_count()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        plane.UseServers(FreePort(), FreePort(), FreePort());
        using var client = plane.Connect();

        Assert.Matches(@" app/s\d 0/-1/\d+ 0 SC 1/1/\d/\d/\+3 0/0$", plane.NextLogLine());
        client.ExpectReset();
    }

    [Fact]
    public void Connect_timeout_logs_sC()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: new TrafficTimeouts(Short, TestTimeout, TestTimeout), logSampling: 1);
        using var full = new FullServer();
        plane.Plane.ReplacePool(Pool(0, full.Listener) with { Balancing = new() { Retries = 0 } });
        using var client = plane.Connect();

        Assert.Matches(@" app/s1 0/-1/\d+ 0 sC ", plane.NextLogLine());
        client.ExpectReset();
    }

    // This is how a killed server appears to connections in progress: the port closes before the connection is accepted.
    [Fact]
    public void Redispatch_after_a_failed_connect_logs_the_retry_count_with_a_plus_sign()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: new TrafficTimeouts(Short, TestTimeout, TestTimeout), logSampling: 1);
        using var full = new FullServer();
        using var other = plane.Listen();
        plane.UseServers(full.Listener, other);
        Socket? served = null;
        for (var i = 0; i < 2 && served is null; i++)
        {
            var client = plane.Connect();
            using var server = Accept(other);
            if (plane.Server("s2").Redispatches + plane.Server("s1").Redispatches > 0)
                served = client;
            client.Dispose();
            server.Dispose();
            if (served is null)
                plane.NextLogLine();
        }

        Assert.Matches(@" app/s2 0/\d+/\d+ 0 (--|CD) \d/\d/\d/\d/\+1 ", plane.NextLogLine());
    }

    [Fact]
    public void Queue_timeout_logs_sQ_with_the_queue_position()
    {
        using var pair = new WaitingPair(logs: 1, queueTimeout: Short);

        Assert.Matches(@" app/<NOSRV> \d+/-1/\d+ 0 sQ 2/2/1/0/0 0/1$", pair.Plane.NextLogLine());
        pair.Second.ExpectReset();
    }

    [Fact]
    public void Queued_client_times_out_with_sQ_after_all_servers_are_removed()
    {
        using var pair = new WaitingPair(logs: 1, queueTimeout: Short);
        WaitUntil(() => pair.Waiting == 1 || pair.Plane.OutcomeCount(SessionOutcome.QueueTimeout) == 1, "the second to wait");
        pair.Plane.Plane.ReplacePool(Pool(1) with { Balancing = new() { QueueTimeout = Short } });

        Assert.Contains(" sQ ", pair.Plane.NextLogLine());
    }

    // The queued client gets the slot of the first client, whose server process died, and with it the next server of the pool.
    [Fact]
    public void Server_reset_frees_the_slot_for_a_queued_client()
    {
        using var pair = new WaitingPair(logs: 1);
        pair.Server.Abort();

        Assert.Contains(" SD ", pair.Plane.NextLogLine());
        using var next = Accept(pair.Listener);
        next.SendText("served");
        pair.Second.Expect("served");
    }

    [Fact]
    public void Client_reset_in_the_queue_logs_CQ()
    {
        using var pair = new WaitingPair(logs: 1);
        pair.Second.Abort();

        Assert.Matches(@" app/<NOSRV> \d+/-1/\d+ 0 CQ 2/2/\d/\d/0 0/1$", pair.Plane.NextLogLine());
        WaitUntil(() => pair.Waiting == 0, "an empty queue");
    }

    [Fact]
    public void Killing_a_queued_session_logs_KQ()
    {
        using var pair = new WaitingPair(logs: 1);
        var plane = pair.Plane.Plane;
        var waiting = plane.ListSessions(new SessionFilter(), 10).Single(each => each.Phase == SessionPhase.Queue).Id;
        Assert.Equal(1, plane.KillSessions(new SessionFilter(Id: waiting)));

        Assert.Contains(" KQ ", pair.Plane.NextLogLine());
        pair.Second.ExpectReset();
    }

    [Theory]
    [InlineData(SessionOutcome.Killed, " KD ")]
    [InlineData(SessionOutcome.ServerDown, " DD ")]
    public void Killed_session_logs_its_cause(SessionOutcome outcome, string code)
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);
        WaitUntil(() => plane.Server("s1").Total == 1, "the session");

        Assert.Equal(0, plane.Plane.KillSessions(new SessionFilter(Id: 999_999), outcome));
        Assert.Equal(0, plane.Plane.KillSessions(new SessionFilter(Frontend: "other"), outcome));
        Assert.Equal(1, plane.Plane.KillSessions(new SessionFilter(Server: "s1"), outcome));

        Assert.Contains(code, plane.NextLogLine());
        client.ExpectReset();
    }

    [Theory]
    [InlineData("nonsense\r\n", " PR ")]
    [InlineData("", " cR ")]
    public void Client_without_a_PROXY_header_never_reaches_a_server(string sent, string code)
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true, InspectTimeout = Short });
        using var client = plane.Connect();
        if (sent.Length > 0)
            client.SendText(sent);

        var line = plane.NextLogLine();
        Assert.Contains(" app/<NOSRV> -1/-1/", line);
        Assert.Contains(code, line);
    }

    [Fact]
    public void Plaintext_on_a_TLS_port_logs_PR()
    {
        using var authority = new TestCa();
        using var plane = new ProxyFixture(
            loops: 1, tls: new TlsBindSettings([authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false), logSampling: 1);
        plane.UseServers(plane.Listen());
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\n\r\n");

        Assert.Contains(" PR ", plane.NextLogLine());
    }
}
