using System.Net;
using System.Security.Authentication;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Tests the placeholders that read the session instead of the message: names, UUIDs and TLS details.</summary>
public sealed class SessionPlaceholderTests : IDisposable
{
    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(SslProtocols.Tls12, "1.1", @"^/TLSv1\.2/ECDHE-[A-Z0-9-]+$")]
    [InlineData(SslProtocols.Tls13, "2.0", @"^/TLSv1\.3/TLS_\w+$")]
    public async Task Tls_placeholders_describe_the_client_handshake(SslProtocols tls, string http, string expected)
    {
        using var proxy = RedirectTo("/%[ssl_fc_protocol]/%[ssl_fc_cipher]");
        using var client = CreateClient(tls, http);
        Assert.Matches(expected, await GetLocationAsync(client, proxy));
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Uuid_differs_for_each_placeholder_and_request(string http)
    {
        using var proxy = RedirectTo("/%[uuid]/%[uuid()]/%[unique_id]");
        using var client = CreateClient(SslProtocols.None, http);
        var ids = (await GetLocationAsync(client, proxy) + await GetLocationAsync(client, proxy)).Split('/')[1..];
        Assert.Equal(6, ids.Distinct().Count());
        Assert.All(ids, id => Assert.Matches("^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$", id));
    }

    [Fact]
    public void Server_name_follows_a_retry_on_status()
    {
        using var proxy = new HttpProxyFixture(
            new() { ResponseRules = [new(null, new SetHeaderAction("X", "%[fe_name]/%[be_name]/%[srv_name]"))] },
            new() { RetryStatuses = [503] },
            servers: 2);
        var (client, first) = proxy.StartRequest();
        first.SendText("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n");
        var second = proxy.Accept(1);
        second.Expect(Get);
        second.SendText("HTTP/1.1 204 No Content\r\n\r\n");
        client.Expect("HTTP/1.1 204 No Content\r\nX: www/app/s2\r\n\r\n");
    }

    [Fact]
    public void Route_trace_expands_the_names()
    {
        var set = new SetHeaderAction("X", "%[fe_name]/%[be_name]/%[ssl_fc_cipher]/%[uuid]");
        var isNamed = new HttpCondition.Text(HttpSubject.Header, "X", HttpMatch.Begin, ["www/app//"], false);
        using var proxy = new HttpProxyFixture(pool: new() { Rules = [new(null, set), new(isNamed, new DenyAction(403))] });
        var steps = proxy.Plane.TraceRoute(new("www", IPAddress.Loopback, new IPEndPoint(IPAddress.Loopback, 443), "a", Get));
        Assert.Equal(new("result", "The proxy denies the request with status 403."), steps[^1]);
    }

    [Fact]
    public async Task Placeholders_allocate_nothing_on_the_event_loop()
    {
        using var proxy = RedirectTo("/%[fe_name]/%[uuid]/%[ssl_fc_protocol]/%[ssl_fc_cipher]");
        using var client = CreateClient(SslProtocols.None, "1.1");
        var totals = new List<long>();
        for (var round = 0; round < 6; round++)
        {
            for (var i = 0; i < 20; i++)
                await GetLocationAsync(client, proxy);
            var allocated = 0L;
            proxy.Plane.RunOnEveryLoop((_, _) => allocated = GC.GetAllocatedBytesForCurrentThread());
            totals.Add(allocated);
        }

        // A garbage collection caused by another test counts as an allocation, so one clean round is enough.
        Assert.Contains(totals.Zip(totals.Skip(1)), pair => pair.First == pair.Second);
    }

    private ProxyFixture RedirectTo(string location) => new(
        loops: 1,
        http: new HttpSettings { Rules = [new(null, new RedirectAction(Code: 302, Location: location))] },
        tls: new TlsBindSettings([_authority.ForBind("localhost")], ["h2", "http/1.1"], TlsVersion.Tls12, null, false));

    private static HttpClient CreateClient(SslProtocols tls, string http)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false };
        handler.SslOptions.EnabledSslProtocols = tls;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        return new HttpClient(handler) { DefaultRequestVersion = Version.Parse(http), Timeout = ProxyFixture.TestTimeout };
    }

    private static async Task<string> GetLocationAsync(HttpClient client, ProxyFixture proxy)
    {
        using var response = await client.GetAsync($"https://{proxy.Endpoint}/");
        Assert.Equal(client.DefaultRequestVersion, response.Version);
        return response.Headers.Location!.OriginalString;
    }
}
