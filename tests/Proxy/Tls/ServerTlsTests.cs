using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Tests TLS to servers, using nginx with valid and invalid certificates.</summary>
[Trait("Tier", "Full")]
public sealed class ServerTlsTests : IDisposable
{
    private const int LargeBody = 3 * 1024 * 1024;

    private readonly TestCa _authority = new();
    private readonly TestCa _otherCa = new();
    private readonly Dictionary<string, int> _ports =
        new[] { "good", "expired", "stranger", "othername", "asks", "old", "plain" }.ToDictionary(name => name, _ => FreePort().Port);
    private Process? _nginx;

    public void Dispose()
    {
        _nginx?.Kill(entireProcessTree: true);
        _nginx?.WaitForExit();
        _nginx?.Dispose();
        _authority.Dispose();
        _otherCa.Dispose();
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public void Second_connection_to_a_TLS_server_resumes_the_TLS_session(string host)
    {
        StartNginx();
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        plane.Plane.ReplacePool(
            Pool(host, Trust with { Protocols = ["http/1.1"] }, "good") with { Http = new HttpPoolSettings { ServerClose = true } });

        var name = host == "localhost" ? host : "-";
        Assert.EndsWith($"\r\n\r\n. {name} http/1.1 NONE", Get(plane));
        Assert.EndsWith($"\r\n\r\nr {name} http/1.1 NONE", Get(plane));
        Assert.Equal(2, plane.Server("good").Total);
    }

    [Fact]
    public void Connection_is_kept_for_later_requests()
    {
        StartNginx();
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        plane.Plane.ReplacePool(Pool("localhost", Trust, "good"));
        string[] serials = [.. Enumerable.Range(0, 4).Select(_ => Get(plane, "/connection").Split("\r\n\r\n")[1])];
        Assert.Single(serials.Distinct());
    }

    [Fact]
    public void Large_response_and_connection_close_are_relayed_in_mode_tcp()
    {
        StartNginx();
        using var plane = new ProxyFixture(loops: 1);
        plane.Plane.ReplacePool(Pool("localhost", Trust, "good"));
        using var client = plane.Connect();
        client.SendText("GET /large HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        var response = client.ReceiveToEnd();
        client.Dispose();
        Assert.Equal(LargeBody, response.Length - response.IndexOf("\r\n\r\n", StringComparison.Ordinal) - 4);
        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerClosed) == 1, "the end");
    }

    [Fact]
    public void Client_certificate_is_sent_when_the_server_requests_it()
    {
        StartNginx();
        var own = _authority.Issue("proxy");
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        plane.Plane.ReplacePool(Pool("localhost", Trust, "asks"));
        Assert.StartsWith("HTTP/1.1 400 ", Get(plane));
        plane.Plane.ReplacePool(
            Pool("localhost", Trust with { Certificate = new TlsCertificate(own.Certificate, own.Key, [], "1") }, "asks"));
        Assert.EndsWith(" SUCCESS", Get(plane));
    }

    [Fact]
    public void Renewed_client_certificate_is_sent_to_the_server_without_a_backend_reload()
    {
        StartNginx();
        using var untrusted = new TestCa();
        var first = untrusted.ForBind("proxy");
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        plane.Plane.ReplacePool(Pool("localhost", Trust with { Certificate = first }, "asks"));
        Assert.DoesNotContain(" SUCCESS", Get(plane));
        plane.Plane.Certificates.SetRenewedFiles([new((first.ChainFile, first.Fingerprint), _authority.ForBind("proxy"))]);
        WaitUntil(() => Get(plane).EndsWith(" SUCCESS"), "the renewed certificate");
    }

    [Theory]
    [InlineData("expired", "certificate has expired")]
    [InlineData("stranger", "unable to get local issuer certificate")]
    [InlineData("othername", "hostname mismatch")]
    [InlineData("old", "unsupported protocol|alert protocol version")]
    [InlineData("plain", "wrong version number")]
    public void Server_that_fails_the_handshake_gets_no_data(string server, string faults)
    {
        StartNginx();
        var pool = Pool("localhost", Trust with { Minimum = server == "old" ? TlsVersion.Tls13 : TlsVersion.Tls12 }, server) with
        {
            Balancing = new() { Retries = 0 },
        };
        using (var plane = new ProxyFixture(loops: 1, logSampling: 1))
        {
            plane.Plane.ReplacePool(pool);
            using var client = plane.Connect();
            client.ExpectReset();
            WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerHandshakeFailed) == 1, "the outcome");
            Assert.Contains(" 0 SC ", plane.NextLogLine());
            var counters = plane.Server(server);
            Assert.Contains(faults.Split('|'), fault => counters.HandshakeFault!.Contains(fault));
            Assert.Equal((1, 1, 0L), (counters.HandshakeErrors, counters.ConnectErrors, counters.Sessions));
        }

        using var http = new ProxyFixture(loops: 1, http: new HttpSettings(), logSampling: 1);
        http.Plane.ReplacePool(pool);
        Assert.StartsWith("HTTP/1.1 503 ", Get(http));
        Assert.Matches(@" 503 \d+ - - SC-- ", http.NextLogLine());
        http.Plane.ReplacePool(pool with { Tls = pool.Tls! with { Verify = false, Minimum = TlsVersion.Tls12 } });
        Assert.StartsWith(server == "plain" ? "HTTP/1.1 503 " : "HTTP/1.1 200 ", Get(http));
    }

    [Fact]
    public void Request_goes_to_the_next_server_when_the_first_has_an_expired_certificate()
    {
        StartNginx();
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        plane.Plane.ReplacePool(Pool("localhost", Trust, "expired", "good"));
        for (var i = 0; i < 4; i++)
            Assert.StartsWith("HTTP/1.1 200 ", Get(plane));
        Assert.Equal(0, plane.Server("expired").Total);
        Assert.True(plane.Server("expired").HandshakeErrors > 0);
    }

    [Fact]
    public void Server_that_never_responds_to_the_TLS_handshake_hits_the_connect_timeout()
    {
        using var plane = new ProxyFixture(
            loops: 1, timeouts: new TrafficTimeouts(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(20)));
        var silent = plane.Listen();
        plane.Plane.ReplacePool(ProxyFixture.Pool(0, silent) with { Balancing = new() { Retries = 0 }, Tls = Trust });
        using var client = plane.Connect();
        using var server = Accept(silent);
        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ConnectTimeout) == 1, "the outcome");
    }

    [Fact]
    public async Task Idle_connection_is_closed_on_close_notify()
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        var listener = plane.Listen();
        plane.Plane.ReplacePool(
            ProxyFixture.Pool(0, listener) with { Tls = Trust, Http = new HttpPoolSettings { IdleTimeout = TestTimeout * 10 } });
        var response = DedicatedThread.Run(() => Get(plane));
        using var accepted = Accept(listener);
        await using var server = new SslStream(new NetworkStream(accepted));
        using var certificate = _authority.ForClient();
        server.AuthenticateAsServer(certificate);
        server.ReadExactly(new byte["GET / HTTP/1.1\r\n".Length]);
        server.Write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"u8);
        Assert.EndsWith("ok", await response);
        WaitUntil(() => plane.Www.Sessions == 0, "the connection to be idle");

        Assert.False(accepted.Poll(0, SelectMode.SelectRead), "not kept");
        await server.ShutdownAsync();   // close_notify and no FIN

        Assert.True(accepted.Poll(TestTimeout, SelectMode.SelectRead), "still open");
    }

    [Fact]
    public void Proxy_header_is_sent_before_the_tls_handshake()
    {
        using var plane = new ProxyFixture(loops: 1);
        var listener = plane.Listen();
        var pool = ProxyFixture.Pool(0, listener);
        plane.Plane.ReplacePool(pool with { Tls = Trust, Servers = [pool.Servers[0] with { SendProxy = ProxyHeader.Version1 }] });
        using var client = plane.Connect();
        using var server = Accept(listener);
        server.Expect($"PROXY TCP4 127.0.0.1 127.0.0.1 {((IPEndPoint)client.LocalEndPoint!).Port} {plane.Endpoint.Port}\r\n\u0016\u0003");
    }

    [Fact]
    public void Unusable_CA_file_leaves_the_pool_unchanged()
    {
        using var plane = new ProxyFixture(loops: 1);
        var listener = plane.Listen();
        plane.UseServers(listener);
        var error = Assert.Throws<ListenException>(() =>
            plane.Plane.ReplacePool(ProxyFixture.Pool(0, listener) with { Tls = new TlsServerSettings(null, true, "/no/such/file") }));
        Assert.Contains("ha.backends.app.tls.ca-file = /no/such/file", error.Message);
        using var client = plane.Connect();
        using var server = Accept(listener);
        client.SendText("in the clear");
        server.Expect("in the clear");
    }

    private TlsServerSettings Trust => new(null, true, _authority.CaFile);

    private ServerPool Pool(string host, TlsServerSettings tls, params string[] servers) =>
        new(
            "app",
            BalanceAlgorithm.RoundRobin,
            [
                .. servers.Select(name => new PoolServer(name, new IPEndPoint(IPAddress.Loopback, _ports[name]), 100) { Host = host }),
            ])
        { Tls = tls };

    private static string Get(ProxyFixture plane, string path = "/")
    {
        using var client = plane.Connect();
        client.SendText($"GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        return client.ReceiveToEnd();
    }

    private void StartNginx()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nginx"), "needs nginx: Debian package nginx-light");
        var folder = _authority.Folder;
        File.WriteAllBytes(Path.Combine(folder, "large"), new byte[LargeBody]);
        var good = _authority.Issue("localhost");
        string Server(string name, IssuedCertificate certificate, string more = "") => $$"""
            server {
                listen 127.0.0.1:{{_ports[name]}} ssl;
                ssl_certificate {{certificate.Certificate}};
                ssl_certificate_key {{certificate.Key}};
                {{more}}
                location = / { return 200 "$ssl_session_reused ${name} $ssl_alpn_protocol $ssl_client_verify"; }
                location = /connection { return 200 "$connection"; }
                location = /large { }
            }

            """;
        var config = Path.Combine(folder, "nginx.conf");
        File.WriteAllText(config, $$"""
            daemon off;
            {{(Environment.UserName == "root" ? "user root;" : "")}}
            pid {{folder}}/pid;
            error_log {{folder}}/log;
            events { }
            http {
                access_log off;
                client_body_temp_path {{folder}}/body;
                proxy_temp_path {{folder}}/proxy;
                fastcgi_temp_path {{folder}}/fastcgi;
                uwsgi_temp_path {{folder}}/uwsgi;
                scgi_temp_path {{folder}}/scgi;
                root {{folder}};
                map $ssl_server_name $name { "" "-"; default $ssl_server_name; }
                {{Server("good", good)}}
                {{Server("asks", good, $"ssl_client_certificate {_authority.CaFile}; ssl_verify_client on;")}}
                {{Server("old", good, "ssl_protocols TLSv1.2;")}}
                {{Server("expired", _authority.Issue("past", validFor: TimeSpan.FromDays(-1), extraNames: "localhost"))}}
                {{Server("othername", _authority.Issue("other.test"))}}
                {{Server("stranger", _otherCa.Issue("localhost"))}}
                server { listen 127.0.0.1:{{_ports["plain"]}}; return 200; }
            }
            """);
        _nginx = Process.Start("/usr/sbin/nginx", ["-p", folder, "-c", config, "-e", Path.Combine(folder, "log")])!;
        foreach (var port in _ports.Values)
        {
            WaitUntil(
                () =>
                {
                    using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
                    try
                    {
                        probe.Connect(IPAddress.Loopback, port);
                        return true;
                    }
                    catch (SocketException) when (!_nginx.HasExited)
                    {
                        return false;
                    }
                },
                "nginx listens");
        }
    }
}
