using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Proxy.Tests.Http3;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Frontends;

/// <summary>A reload ends exactly those HTTP connections that its guards might not admit.</summary>
public sealed class AdmissionTests : IDisposable
{
    private const string Get = HttpProxyFixture.Get, Ok = HttpProxyFixture.Ok;

    private static readonly HttpSettings Denying = new() { Rules = [new(null, new DenyAction(403))] };

    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData("127.0.0.1/32", "")]
    [InlineData("192.0.2.0/24", "HTTP/1.1 403 Forbidden")]
    public void Changed_list_closes_only_the_connections_that_it_rejects(string network, string expected)
    {
        using var plane = new HttpProxyFixture();
        var (client, _) = plane.CompleteRequest();

        plane.Plane.OpenFrontend(Rejecting(plane.Frontend, network));

        client.SendText(Get);
        Assert.Equal(expected, client.ReceiveToEnd().Split('\r')[0]);
    }

    [Fact]
    public void Request_in_progress_completes_and_announces_the_end()
    {
        using var plane = new HttpProxyFixture();
        var (client, server) = plane.StartRequest();

        plane.Plane.OpenFrontend(Rejecting(plane.Frontend));

        server.SendText(Ok);
        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());
    }

    [Fact]
    public void Connection_to_an_endpoint_that_the_frontend_has_left_never_gets_its_new_rules()
    {
        using var plane = new HttpProxyFixture();
        var (client, server) = plane.StartRequest();

        plane.Plane.OpenFrontend(plane.Frontend with { Binds = [ProxyFixture.FreePort()], Http = Denying });

        server.SendText(Ok);
        Assert.EndsWith("Connection: close\r\n\r\nok", client.ReceiveToEnd());
    }

    [Fact]
    public void Rejected_http2_client_gets_goaway_and_keeps_only_its_open_stream()
    {
        using var plane = new HttpProxyFixture();
        var client = new Http2TestPeer(plane.Connect());
        client.SendRequest(1, isEnd: true);
        var server = plane.Accept();
        server.Expect(Get);

        plane.Plane.OpenFrontend(Rejecting(plane.Frontend));
        client.SendRequest(3, isEnd: true);

        Assert.Equal(
            ["GOAWAY None", "GOAWAY None", "RST_STREAM 3 RefusedStream"], new[] { client.Next(), client.Next(), client.Next() }.Order());
        server.SendText(Ok);
        client.Expect("HEADERS 1 :status=200 content-length=2", "DATA 1 end ok", "end");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Full")]
    public async Task Http3_connection_gets_the_new_rules_only_if_it_is_still_admitted(bool needsCertificate)
    {
        using var site = new Http3Site(isLocal: true);
        var log = site.RequestAsync("--delay-stream=3s");
        ProxyFixture.WaitUntil(() => site.Proxy.Www.Sessions == 1, "the connection");

        var tls = site.Frontend.Tls! with { ClientCaFile = needsCertificate ? _authority.CaFile : null, RequiresClientCertificate = true };
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Tls = tls, Http = Denying });

        Assert.Equal(!needsCertificate, (await log).Contains("[:status: 403]", StringComparison.Ordinal));
        Assert.DoesNotContain(Http3Site.Ok, await log);
    }

    [Fact]
    public void New_server_certificate_keeps_a_connection_and_a_required_client_certificate_ends_it()
    {
        using var site = new TlsTestSite(TlsTestSite.Settings(_authority.ForBind("localhost")));
        using var client = Connect(site);
        var renewed = TlsTestSite.Settings(_authority.ForBind("localhost", "other.test"));

        site.Reload(renewed);
        Assert.True(IsServed(client));

        site.Reload(renewed with { ClientCaFile = _authority.CaFile, RequiresClientCertificate = true });
        Assert.False(IsServed(client));
    }

    [Fact]
    public void Changed_revocation_list_ends_only_the_revoked_client()
    {
        var revoked = _authority.Issue("bob");
        var tls = TlsTestSite.Settings(_authority.ForBind("localhost")) with
        {
            ClientAuthByName = [new(["localhost"], new(_authority.CaFile, IsRequired: true))],
        };
        using var site = new TlsTestSite(tls);
        using var alice = Connect(site, _authority.Issue("alice"));
        using var bob = Connect(site, revoked);

        site.Reload(tls with { ClientAuthByName = [new(["localhost"], new(_authority.CaFile, true, _authority.Revoke(revoked)))] });

        Assert.True(IsServed(alice));
        Assert.False(IsServed(bob));
    }

    private static FrontendSettings Rejecting(FrontendSettings frontend, string network = "127.0.0.1/32") => frontend with
    {
        ConnectionRules = [new(new HttpCondition.Source([IPNetwork.Parse(network)]), new RejectAction())],
        Http = Denying,
    };

    private static SslStream Connect(TlsTestSite site, IssuedCertificate? own = null)
    {
        var client = new SslStream(new NetworkStream(site.Plane.Connect(), ownsSocket: true), false, (_, sent, _, _) => sent is not null);
        client.AuthenticateAsClient("localhost", own is null ? [] : [X509Certificate2.CreateFromPemFile(own.Certificate, own.Key)], false);
        Assert.True(IsServed(client));
        return client;
    }

    private static bool IsServed(SslStream client)
    {
        var response = new byte[4096];
        client.Write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8);
        return Encoding.ASCII.GetString(response, 0, client.Read(response)).StartsWith(TlsTestSite.Ok, StringComparison.Ordinal);
    }
}
