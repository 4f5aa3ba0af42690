using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>What protects the application of <see cref="GuardedFrontends"/>.</summary>
internal enum Guard
{
    None,
    Certificate,
    Address,
}

/// <summary>
/// A TLS frontend with HTTP/3 and a TCP frontend with one slot. Without a guard they serve the placeholder "first", and with one the
/// application "second", which only a client with a certificate may ever reach.
/// </summary>
internal sealed class GuardedFrontends : IDisposable
{
    private const int TlsPort = 8443, TcpPort = 7000;
    private const string Placeholder = "first", Application = "second", Closed = "closed";
    private const string Url = "https://localhost/";

    private readonly TestCa _authority = new();
    private readonly string _host;
    private readonly string _address;
    private readonly IssuedCertificate _site;
    private readonly IssuedCertificate _alice;

    public GuardedFrontends(string host, string address)
    {
        _host = host;
        _address = address;
        _site = _authority.Issue("localhost");
        _alice = _authority.Issue("alice");
        File.AppendAllText(_site.Certificate, $"\n{File.ReadAllText(_site.Key)}");
    }

    /// <summary>Returns HOCON in which @A and @B stand for the servers.</summary>
    public string Configure(Guard guard, int revision)
    {
        const string reject = "connection-rules = [\"reject unless { src 192.0.2.1 }\"]";
        var server = guard == Guard.None ? "@A" : "@B";
        var name = guard == Guard.None ? Placeholder : Application;
        return $$"""

            ha.frontends.secure {
              bind = "*:{{TlsPort}}", mode = http, backend = secure, http3 = on, timeout-http-keep-alive = 5m
              tls.certificates = ["{{_site.Certificate}}"]
              {{(guard == Guard.Certificate ? $"tls.client-ca = \"{_authority.CaFile}\"" : "")}}
              {{(guard == Guard.Address ? reject : "")}}
            }
            ha.backends.secure { servers.{{name}}.address = {{server}}, retries = {{revision}} }
            ha.backends.secure.response-rules = ["set-header X-Server {{name}}"]
            ha.frontends.raw { bind = "*:{{TcpPort}}", backend = raw, {{(guard == Guard.None ? "" : reject)}} }
            ha.backends.raw { timeout-queue = {{100 + revision}}s, servers.s1 { address = {{server}}, maxconn = 1 } }
            """;
    }

    /// <summary>Connects the clients that the guard admits, and checks what they reach after the reload.</summary>
    public void KeepClients(Guard before, Guard after, Action reload)
    {
        using var kept = before == Guard.Address ? null : ConnectTls(hasCertificate: before == Guard.Certificate);
        using var busy = before == Guard.None ? Connect(TcpPort) : null;
        Assert.Equal(before == Guard.None ? Placeholder : Closed, Get(busy));
        Assert.Equal(ServerOf(before), Get(kept));
        using var queued = before == Guard.None ? Connect(TcpPort) : null;
        var http3 = before == Guard.None ? Task.Run(() => GetHttp3("--delay-stream=2s")) : Task.FromResult(Closed);

        reload();

        var isAdmitted = kept is not null && (after == Guard.None || after == before);
        Assert.Equal(isAdmitted ? ServerOf(after) : Closed, Get(kept));
        busy?.Dispose();
        Assert.Equal(before == Guard.None ? Placeholder : Closed, Get(queued));
        Assert.NotEqual(Application, http3.Result);
    }

    /// <summary>Checks what new clients reach over HTTP/3.</summary>
    public void AssertHttp3(Guard guard) => Assert.Equal(ServerOf(guard), GetHttp3($"--cert={_alice.Certificate}", $"--key={_alice.Key}"));

    public void Dispose() => _authority.Dispose();

    private static string ServerOf(Guard guard) => guard switch
    {
        Guard.None => Placeholder,
        Guard.Certificate => Application,
        _ => Closed,
    };

    private static string FindServer(string text, string prefix) =>
        new[] { Placeholder, Application }.FirstOrDefault(name => text.Contains(prefix + name, StringComparison.Ordinal), Closed);

    private static string Get(Stream? connection)
    {
        var buffer = new byte[4096];
        var response = "";
        try
        {
            connection?.Write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8);
            while (FindServer(response, "\n") == Closed && connection?.Read(buffer) is int count and > 0)
                response += Encoding.ASCII.GetString(buffer, 0, count);
            return FindServer(response, "\n");
        }
        catch (IOException)
        {
            return Closed;
        }
    }

    private string GetHttp3(params string[] options) => FindServer(
        Programs.RunIn(
            _host,
            ["gtlsclient", "--no-quic-dump", "--exit-on-all-streams-close", .. options, _address, $"{TlsPort}", Url]).Error,
        "x-server: ");

    private NetworkStream Connect(int port)
    {
        Socket socket = null!;
        NamespaceThread.Start(_host, () => socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 60_000 }).Join();
        socket.Connect(IPAddress.Parse(_address), port);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private SslStream ConnectTls(bool hasCertificate)
    {
        var client = new SslStream(Connect(TlsPort), leaveInnerStreamOpen: false, (_, sent, _, _) => sent is not null);
        client.AuthenticateAsClient(
            "localhost", hasCertificate ? [X509Certificate2.CreateFromPemFile(_alice.Certificate, _alice.Key)] : [], false);
        return client;
    }
}
