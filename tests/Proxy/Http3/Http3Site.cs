using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Quic;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http3;

/// <summary>A frontend with HTTP/3, a server socket that the test controls, and ngtcp2's <c>gtlsclient</c> as the client.</summary>
internal sealed class Http3Site : IDisposable
{
    public const string Ok = "[:status: 200]";

    private readonly List<Process> _clients = [];
    private readonly Socket _listener;

    /// <param name="isLocal">True to respond with 200 instead of using the server.</param>
    public Http3Site(bool isLocal = false, long? memory = null)
    {
        Require();
        var http = new HttpSettings { Rules = isLocal ? [new(null, new ReturnAction(200, "", ""))] : [] };
        var tls = TlsTestSite.Settings(Authority.ForBind("first.test"), Authority.ForBind("localhost"));
        Proxy = new ProxyFixture(loops: 1, http: http, tls: tls, logSampling: 1, memory: memory);
        Proxy.UseServers(_listener = Proxy.Listen());
        Proxy.Plane.OpenFrontend(Frontend);
    }

    public TestCa Authority { get; } = new();

    public ProxyFixture Proxy { get; }

    public FrontendSettings Frontend => Proxy.Frontend with { Http3 = true };

    /// <summary>Skips the calling test if the client or the libraries are missing.</summary>
    public static void Require()
    {
        Needs.Program("gtlsclient", "ngtcp2-client");
        var problem = QuicLibraries.FindProblem();
        Assert.SkipWhen(problem is not null, $"{problem}");
    }

    public string PathOf(string file) => Path.Combine(Authority.Folder, file);

    /// <summary>Requests /file. Completes with the client's log when its streams or its connection have closed.</summary>
    public Task<string> RequestAsync(string options = "", string path = "file", IPEndPoint? via = null, bool staysOpen = false)
    {
        var target = via ?? Proxy.Endpoint;
        var arguments = "--no-quic-dump --no-http-dump --handshake-timeout=60s --timeout=60s "
            + (staysOpen ? "" : "--exit-on-all-streams-close ")
            + $"{options} {target.Address} {target.Port} https://localhost/{path}";
        var client = Process.Start(new ProcessStartInfo("gtlsclient", arguments) { RedirectStandardError = true })!;
        _clients.Add(client);
        return client.StandardError.ReadToEndAsync().WaitAsync(ProxyFixture.TestTimeout);
    }

    /// <summary>Accepts a server connection and reads the request head.</summary>
    public Socket Accept(out string head)
    {
        var server = ProxyFixture.Accept(_listener);
        for (head = ""; !head.EndsWith("\r\n\r\n", StringComparison.Ordinal);)
            head += Encoding.Latin1.GetString(server.ReceiveExactly(1));
        return server;
    }

    public static UdpClient OpenUdp() =>
        new(new IPEndPoint(IPAddress.Loopback, 0)) { Client = { ReceiveTimeout = (int)ProxyFixture.TestTimeout.TotalMilliseconds } };

    public static byte[] Receive(UdpClient socket)
    {
        IPEndPoint? source = null;
        return socket.Receive(ref source);
    }

    /// <summary>Returns the first datagram of a client that then gives up.</summary>
    public byte[] CaptureInitial()
    {
        using var socket = OpenUdp();
        _ = RequestAsync("-q", via: (IPEndPoint)socket.Client.LocalEndPoint!);
        var initial = Receive(socket);
        _clients[^1].Kill();
        return initial;
    }

    public void Dispose()
    {
        foreach (var client in _clients)
        {
            client.Kill();
            client.Dispose();
        }

        Proxy.Dispose();
        Authority.Dispose();
    }
}
