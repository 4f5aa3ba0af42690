using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http2;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class LoadShedderTests : IDisposable
{
    private const int Budget = 4 << 20;
    private const string Upload = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n";

    private static readonly string PartialHead = $"GET / HTTP/1.1\r\nHost: a\r\nCookie: {new string('c', 15_000)}";

    private readonly List<Socket> _sockets = [];
    private ProxyFixture _proxy = null!;
    private Socket _server = null!;

    private ResourceUsage Usage => _proxy.Plane.ReadResources();

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _proxy.Dispose();
    }

    [Fact]
    public void Longest_stalled_clients_of_the_flooded_frontend_are_evicted_for_new_ones()
    {
        Start();
        var older = Connect(PartialHead, OpenOtherFrontend(_proxy.Frontend.Http));
        var subscriber = Connect(Upload);
        var events = Keep(Accept(_server));
        events.SendText("HTTP/1.1 200 OK\r\n\r\n");
        AssertServed(subscriber);
        var first = Connect(PartialHead);
        var accepted = Environment.TickCount64;
        WaitUntil(() => _proxy.Www.Sessions == 2, "the first client is accepted");
        _proxy.Plane.RunOnEveryLoop((loop, _) => accepted = loop.Now);
        WaitUntil(() => Environment.TickCount64 > accepted, "the clock has advanced");
        for (var i = 0; i < 190; i++)
            Connect(PartialHead);

        AssertServed(Connect("GET /up HTTP/1.1\r\nHost: a\r\n\r\n"));

        first.ExpectReset();
        Assert.False(subscriber.Poll(0, SelectMode.SelectError), "a quiet streaming response was evicted");
        older.SendText("\r\n\r\n");
        Keep(Accept(_server)).ReceiveExactly(PartialHead.Length);
        Assert.InRange(_proxy.OutcomeCount(SessionOutcome.OverBudget), 1, 100);
    }

    [Fact]
    public void Quiet_tunnels_are_never_evicted_and_leave_room_for_another_frontend()
    {
        Start(memory: 2 << 20);
        var tunnels = OpenOtherFrontend(http: null);
        for (var i = 0; i < 240; i++)
            Connect("", tunnels);
        // Each pause takes at least 10 ms, so the grace period has passed after this many.
        WaitUntil(() => Usage.AcceptPauses > 120, "clients have waited");

        AssertServed(Connect("GET /up HTTP/1.1\r\nHost: a\r\n\r\n"));
        Assert.Equal(0, Usage.Evictions);
    }

    [Fact]
    public void Uploads_that_fill_their_granted_windows_at_once_stay_within_the_budget()
    {
        Start(serverSlots: 1);
        List<Http2TestPeer> clients = [.. Enumerable.Range(0, 12).Select(_ => new Http2TestPeer(Connect("")))];
        List<int> streams = [.. Enumerable.Range(0, 8).Select(i => (2 * i) + 1)];
        clients.ForEach(client => streams.ForEach(stream => client.SendRequest(stream, isEnd: false)));
        clients.ForEach(client => client.Ping());
        var peak = 0L;
        _proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = () => peak = Math.Max(peak, loop.Memory.Charged));

        for (var i = 0; i < 4; i++)
            clients.ForEach(client => streams.ForEach(stream => client.SendData(stream, new string('u', 16_000))));

        WaitUntil(() => Usage.Evictions > 30, "streams are evicted");
        Assert.InRange(peak, Budget / 2, Budget + (512 << 10));
    }

    [Theory]
    [InlineData(1 << 20, null)]
    [InlineData(1 << 30, 350)]
    public void Concurrent_streams_are_refused_before_they_use_up_memory_or_descriptors(int memory, int? descriptors)
    {
        Start(memory, descriptors);
        var client = new Http2TestPeer(Connect(""));

        for (var stream = 1; stream < 200; stream += 2)
            client.SendRequest(stream, isEnd: true);

        Assert.EndsWith("RefusedStream", client.Next());
        AssertServed(Connect("GET /up HTTP/1.1\r\nHost: a\r\n\r\n"));
        Assert.Equal(0, Usage.Evictions);
    }

    [Fact]
    public void Stalled_upload_is_evicted_when_a_client_waits_for_a_descriptor()
    {
        Start(descriptors: 300);
        for (var i = _proxy.Plane.ReadCounters().Places; i > 0; i--)
        {
            Connect(Upload);
            Keep(Accept(_server));
        }

        AssertServed(Connect("GET /up HTTP/1.1\r\nHost: a\r\n\r\n"));
        Assert.InRange(Usage.Evictions, 1, 2);
    }

    [Fact]
    public void Stalled_download_is_evicted_when_socket_buffers_use_up_the_budget()
    {
        Start();
        Connect("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        var server = Keep(Accept(_server));
        server.SendText("HTTP/1.1 200 OK\r\n\r\n");
        _ = server.SendAsync(new byte[32 << 20]);

        _proxy.Plane.SetSocketBuffers(2 * Budget);
        _proxy.Plane.RunOnEveryLoop((_, _) => { });

        WaitUntil(() => _proxy.OutcomeCount(SessionOutcome.OverBudget) == 1, "the download is evicted");
        Assert.InRange(Usage.MemoryUsed, 0, Budget - 1);
    }

    [Fact]
    public void Idle_keep_alive_clients_are_closed_without_a_reset()
    {
        Start(memory: 1 << 20);
        for (var i = 0; i < 200; i++)
            AssertServed(Connect("GET /up HTTP/1.1\r\nHost: a\r\n\r\n"));

        Assert.NotEqual(0, Usage.Evictions);
        Assert.DoesNotContain(_sockets, client => client.Poll(0, SelectMode.SelectError));
    }

    [Fact]
    public void ClientHello_is_charged_with_the_length_that_it_announces()
    {
        using var authority = new TestCa();
        var issued = authority.Issue("localhost");
        var tls = TlsTestSite.Settings(new TlsCertificate(issued.Certificate, issued.Key, ["localhost"], ""));
        _proxy = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: tls);

        // One record with the start of a ClientHello of 131,072 bytes.
        Connect("").Send([22, 3, 1, 0, 6, 1, 2, 0, 0, 3, 3]);

        WaitUntil(() => Usage.MemoryUsed > 200_000, "the message is charged");
    }

    [Fact]
    public void Charges_cover_the_objects_of_waiting_requests()
    {
        Start(memory: 1 << 30, serverSlots: 1);
        var before = (Allocated: 0L, Charged: 0L);
        var after = before;
        for (var round = 0; round < 2; round++)
        {
            var client = new Http2TestPeer(Connect(""));
            for (var stream = 1; stream < 200; stream += 2)
                client.SendRequest(stream, isEnd: false);
            client.Ping();
            before = after;
            _proxy.Plane.RunOnEveryLoop((loop, _) => after = (GC.GetAllocatedBytesForCurrentThread(), loop.Memory.Charged));
        }

        Assert.InRange(after.Allocated - before.Allocated, 1, after.Charged - before.Charged);
    }

    private void Start(int memory = Budget, int? descriptors = null, int serverSlots = 0)
    {
        var http = new HttpSettings { MonitorUri = "/up", RequestTimeout = 2 * TestTimeout };
        _proxy = new ProxyFixture(loops: 1, http: http, logSampling: 1, descriptors: descriptors, memory: memory);
        _server = _proxy.Listen();
        _proxy.Plane.ReplacePool(Pool(serverSlots, _server) with { Balancing = new() { QueueTimeout = TestTimeout } });
    }

    private IPEndPoint OpenOtherFrontend(HttpSettings? http)
    {
        var endpoint = FreePort();
        _proxy.Plane.OpenFrontend(_proxy.Frontend with { Name = "other", Binds = [endpoint], Http = http });
        return endpoint;
    }

    private Socket Connect(string text, IPEndPoint? endpoint = null)
    {
        var client = Keep(new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)TestTimeout.TotalMilliseconds });
        client.Connect(endpoint ?? _proxy.Endpoint);
        client.SendText(text);
        return client;
    }

    private Socket Keep(Socket socket)
    {
        _sockets.Add(socket);
        return socket;
    }

    private static void AssertServed(Socket client) => Assert.Equal("HTTP/1.1 200"u8, client.ReceiveExactly(12));
}
