using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Transfers that send and read several TLS records at once. Each reader starts only when the proxy's socket is full.</summary>
public sealed class TlsBatchTests : IDisposable
{
    // More than the kernel buffers for a peer that does not read.
    private const int Size = 12_000_003;

    private static readonly byte[] Body = CreateBody();

    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Each_direction_arrives_intact_and_ends_with_its_own_close_notify(SslProtocols version)
    {
        using var plane = new ProxyFixture(loops: 1, tls: BindSettings());
        var listener = ListenWithTls(plane);
        var clientWire = new RecordingStream(plane.Connect());
        await using var client = new SslStream(clientWire, false, (_, _, _, _) => true);
        client.AuthenticateAsClient(new SslClientAuthenticationOptions { TargetHost = "localhost", EnabledSslProtocols = version });
        client.SendText("hello");
        var serverWire = new RecordingStream(Accept(listener));
        await using var server = AuthenticateAsServer(serverWire, version);
        server.Expect("hello");

        await TransferAndClose(plane, client, server);
        Assert.True(serverWire.EndsWithAlert());
        await TransferAndClose(plane, server, client);
        Assert.True(clientWire.EndsWithAlert());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Close_notify_that_finds_the_socket_full_is_sent_when_there_is_room(bool closes)
    {
        var budget = new ResourceBudget(descriptors: 1024, loops: 1);
        var loop = new EventLoop(0, budget, NodeSettings.MinBufferSize);
        // The loop starts after the handshake, so it could not give that a second turn.
        loop.Handshakes.Clock = () => 0;
        var (clientFd, proxyFd) = UnixSockets.CreatePair(UnixSocketType.Stream);
        new Socket(new SafeSocketHandle(proxyFd, ownsHandle: false)).Blocking = false;
        var wire = new RecordingStream(new Socket(new SafeSocketHandle(clientFd, ownsHandle: true)) { ReceiveTimeout = 30_000 });
        await using var client = new SslStream(wire, false, (_, _, _, _) => true);
        var connection = new Connection(loop);
        connection.Attach(proxyFd, connected: true);
        Assert.True(connection.TryStartTls(new TlsTerminator("www", BindSettings(), new TicketKeyRing(), new LiveCertificates())));
        var handshake = DedicatedThread.Run(() => client.AuthenticateAsClient("localhost"));
        WaitUntil(() => connection.Handshake() == TlsResult.Done, "the handshake is complete");
        await handshake;
        Assert.Equal(10_000, connection.Send(Body.AsSpan(0, 10_000)));
        UnixSockets.SetSendBuffer(proxyFd, 1);

        if (closes)
            connection.Close(abort: false);
        else
            connection.ShutdownSend();
        loop.Start();

        Assert.Equal(Body[..10_000], ReadToEnd(client));
        Assert.True(wire.EndsWithAlert());
        loop.Post(_ => connection.Close(abort: false));
        WaitUntil(() => budget.Sockets == 0, "all descriptors are closed");
        loop.Stop();
    }

    [Fact]
    public async Task Reset_of_a_TLS_server_after_unread_records_does_not_look_like_the_end_of_the_body()
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        var listener = ListenWithTls(plane);
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.0\r\n\r\n");
        var socket = Accept(listener);
        await using var server = AuthenticateAsServer(new NetworkStream(socket), SslProtocols.Tls13);
        Assert.NotEqual(0, server.Read(new byte[1024]));
        // Two full records start the bulk reads.
        server.SendText("HTTP/1.0 200 OK\r\n\r\n");
        server.Write(Body, 0, 2 * NodeSettings.MinBufferSize);
        client.ReceiveExactly(2 * NodeSettings.MinBufferSize);

        // The loop is held, so that one read finds both the record and the reset.
        plane.Plane.RunOnEveryLoop((_, _) =>
        {
            server.Write(Body, 0, 10_000);
            socket.Abort();
        });

        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => client.ReceiveToEnd()).SocketErrorCode);
    }

    [Fact]
    public void Response_from_memory_arrives_intact()
    {
        var page = new ReturnAction(200, "", "") { Content = [.. Body] };
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings { Rules = [new(null, page)] }, tls: BindSettings());
        using var client = plane.ConnectTls(_authority);

        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        WaitUntilBlocked(plane);

        Assert.True(ReadToEnd(client).AsSpan().EndsWith(Body));
    }

    [Fact]
    public async Task Http2_client_receives_the_body_intact()
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: BindSettings());
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var handler = new SocketsHttpHandler { UseProxy = false, InitialHttp2StreamWindowSize = 16 * 1024 * 1024 };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        using var client = new HttpClient(handler) { DefaultRequestVersion = HttpVersion.Version20, Timeout = TestTimeout };

        var responding = client.GetAsync($"https://{plane.Endpoint}/");
        await DedicatedThread.Run(() =>
        {
            using var server = Accept(listener);
            Assert.NotEqual(0, server.Receive(new byte[1024]));
            server.Send([.. Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {Size}\r\n\r\n"), .. Body]);
        });

        using var response = await responding;
        var received = await response.Content.ReadAsByteArrayAsync();
        Assert.Equal(HttpVersion.Version20, response.Version);
        Assert.True(received.AsSpan().SequenceEqual(Body));
    }

    private static async Task TransferAndClose(ProxyFixture plane, SslStream writer, SslStream reader)
    {
        var writing = DedicatedThread.Run(() => writer.Write(Body));
        WaitUntilBlocked(plane);
        var reading = DedicatedThread.Run(() => ReadToEnd(reader));
        await writing;
        await writer.ShutdownAsync();
        Assert.True((await reading).AsSpan().SequenceEqual(Body));
    }

    private static void WaitUntilBlocked(ProxyFixture plane) =>
        WaitUntil(() => plane.Plane.GetHeldResources().Buffers > 0, "the socket is full");

    private static byte[] ReadToEnd(Stream stream)
    {
        using var received = new MemoryStream();
        stream.CopyTo(received);
        return received.ToArray();
    }

    private static byte[] CreateBody()
    {
        var body = new byte[Size];
        new Random(1).NextBytes(body);
        return body;
    }

    private Socket ListenWithTls(ProxyFixture plane)
    {
        var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(0, listener) with { Tls = new TlsServerSettings(null, true, _authority.CaFile) });
        return listener;
    }

    private SslStream AuthenticateAsServer(Stream wire, SslProtocols version)
    {
        using var certificate = _authority.ForClient();
        var server = new SslStream(wire);
        server.AuthenticateAsServer(certificate, false, version, false);
        return server;
    }

    private TlsBindSettings BindSettings() => TlsTestSite.Settings(_authority.ForBind("localhost"));

    /// <summary>Keeps the received records, because <see cref="SslStream"/> does not distinguish close_notify from a bare FIN.</summary>
    private sealed class RecordingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private const int HeaderSize = 5, Alert = 21;

        // TLS 1.3 hides the type. An alert has two bytes, its type and a tag of 16 bytes.
        private const int Tls13AlertLength = 19;

        private readonly List<byte> _received = [];

        public override int Read(byte[] buffer, int offset, int count)
        {
            var length = base.Read(buffer, offset, count);
            _received.AddRange(buffer.AsSpan(offset, length));
            return length;
        }

        public bool EndsWithAlert()
        {
            var last = 0;
            while (last + HeaderSize + LengthAt(last) < _received.Count)
                last += HeaderSize + LengthAt(last);
            return _received[last] == Alert || LengthAt(last) == Tls13AlertLength;
        }

        private int LengthAt(int record) => (_received[record + 3] << 8) | _received[record + 4];
    }
}
