using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Tcp;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Frontends;

/// <summary>Tests a frontend with few slots, which are occupied by clients that have not sent a request yet.</summary>
public sealed class PendingConnectionTests : IDisposable
{
    private const int Slots = 4;
    private const string Header = "PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n";

    private static readonly HttpSettings LongTimeouts = new() { RequestTimeout = TestTimeout, KeepAliveTimeout = TestTimeout };

    private readonly TestCa _authority = new();
    private readonly List<IDisposable> _ends = [];

    public void Dispose()
    {
        _ends.ForEach(end => end.Dispose());
        _authority.Dispose();
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "GET / HTTP/1.1\r\nHost:")]
    [InlineData(true, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")]
    [InlineData(false, "PROXY TCP4 ")]
    public void Client_that_has_sent_no_request_is_evicted_to_make_room_for_a_new_client(bool isHttp, string begin)
    {
        (var plane, var listener) = Plane(isHttp, tls: false);
        for (var i = 0; i < Slots; i++)
            Keep(plane.Connect()).SendText(begin);
        WaitUntil(() => plane.Www.Sessions == Slots, "all places to be taken");

        Keep(plane.Connect()).SendText(isHttp ? HttpProxyFixture.Get : $"{Header}hello");

        Keep(Accept(listener)).Expect(isHttp ? HttpProxyFixture.Get : "hello");
        Assert.Equal(1, plane.OutcomeCount(SessionOutcome.Evicted));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Client_that_has_not_completed_the_TLS_handshake_is_evicted_to_make_room_for_a_new_client(bool isHttp)
    {
        (var plane, var listener) = Plane(isHttp, tls: true);
        for (var i = 0; i < Slots; i++)
            Keep(plane.Connect());

        Keep(plane.ConnectTls(_authority)).SendText(HttpProxyFixture.Get);

        Keep(Accept(listener)).Expect(HttpProxyFixture.Get);
        Assert.Equal(1, plane.OutcomeCount(SessionOutcome.Evicted));
    }

    [Theory]
    [InlineData("http/1.1")]
    [InlineData("h2")]
    [InlineData("tcp")]
    [InlineData("tls")]
    public async Task Clients_that_sent_a_request_are_not_evicted(string protocol)
    {
        (var plane, var listener) = Plane(protocol is "http/1.1" or "h2", protocol == "tls");
        for (var i = 0; i < Slots; i++)
        {
            SendRequest(plane, protocol);
            Keep(Accept(listener));
        }

        // Longer than the grace period of a client without a request.
        new LoopClock(plane).Advance(1500);

        var next = DedicatedThread.Run(() => SendRequest(plane, protocol));
        Assert.Equal(Slots, plane.Plane.KillSessions(new SessionFilter()));

        Keep(Accept(listener));
        await next.WaitAsync(TestTimeout);
        Assert.Equal(0, plane.OutcomeCount(SessionOutcome.Evicted));
    }

    // Otherwise a burst of legitimate clients would evict each other.
    [Theory]
    [InlineData(3, 1000, false)]
    [InlineData(3, 1001, true)]
    [InlineData(2, 1001, false)]
    public void Oldest_pending_connection_can_be_evicted_after_one_second_if_pending_connections_use_over_half_of_the_slots(
        int pending, int age, bool isEvicted)
    {
        (var plane, _) = Plane(isHttp: false, tls: false);
        Session? first = null, candidate = null;
        plane.Plane.RunOnEveryLoop((loop, _) =>
        {
            var sessions = Enumerable.Range(0, pending).Select(_ => new TcpSession(loop)).ToList();
            var line = new PendingConnections(new SessionLimit());
            sessions.ForEach(line.Add);
            (first, candidate) = (sessions[0], line.EvictionCandidate(Slots, sessions[0].Accepted + age));
        });

        Assert.Same(isEvicted ? first : null, candidate);
    }

    private void SendRequest(ProxyFixture plane, string protocol)
    {
        if (protocol == "tls")
        {
            Keep(plane.ConnectTls(_authority));
            return;
        }

        var client = Keep(plane.Connect());
        if (protocol == "h2")
            new Http2TestPeer(client).SendRequest(1, isEnd: true);
        else
            client.SendText(protocol == "tcp" ? Header : HttpProxyFixture.Get);
    }

    private (ProxyFixture Plane, Socket Listener) Plane(bool isHttp, bool tls)
    {
        var settings = tls ? new TlsBindSettings([_authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false) : null;
        var plane = Keep(new ProxyFixture(loops: 1, Slots, http: isHttp ? LongTimeouts : null, tls: settings));
        if (!isHttp && !tls)
            plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true, InspectTimeout = TestTimeout });
        var listener = plane.Listen();
        plane.UseServers(listener);
        return (plane, listener);
    }

    private T Keep<T>(T end) where T : IDisposable
    {
        _ends.Add(end);
        return end;
    }
}
