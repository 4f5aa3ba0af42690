using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http3;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http3.Http3Site;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http3;

[Trait("Tier", "Full")]
public sealed class Http3MessageTests
{
    [Fact]
    public async Task Interim_head_and_trailers_reach_the_client_and_the_log_names_the_version()
    {
        using var site = new Http3Site();
        var client = site.RequestAsync();
        using var server = site.Accept(out var head);
        server.SendText("HTTP/1.1 103 Hints\r\nLink: </a>\r\n\r\n");
        server.SendText("HTTP/1.1 200 OK\r\nX-Name: Value\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-End: 1\r\n\r\n");

        var log = await client;
        Assert.StartsWith("GET /file HTTP/1.1\r\n", head);
        Assert.All(["[:status: 103]", Ok, "[x-name: Value]", "[x-end: 1]"], field => Assert.Contains(field, log));
        Assert.DoesNotContain("transfer-encoding", log + head);
        Assert.EndsWith("\"GET https://localhost/file HTTP/3.0\"", site.Proxy.NextLogLine().TrimEnd());
        WaitUntil(() => site.Proxy.Www.Sessions == 0, "the end of the connection");
        Assert.True(site.Proxy.Www is { Http1Requests: 0, Http2Requests: 0, Http3Requests: 1 });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Client_has_ten_minutes_to_read_an_acknowledged_response(bool isDraining)
    {
        using var site = new Http3Site(isLocal: true);
        _ = site.RequestAsync("-q", staysOpen: true);
        WaitUntil(IsAcknowledged, "the acknowledgement");
        var clock = new LoopClock(site.Proxy);
        if (isDraining)
            site.Proxy.Plane.CloseFrontend("www");

        clock.Advance(590_000);
        Assert.True(IsAcknowledged());
        clock.Advance(20_000);
        Assert.False(IsAcknowledged());

        bool IsAcknowledged()
        {
            var isIdle = false;
            site.Proxy.Plane.RunOnEveryLoop((loop, _) =>
                isIdle = loop.Frontends.Sessions.Any(session => session is QuicSession { Wait: SessionWait.NextRequest }));
            return isIdle;
        }
    }

    [Theory]
    [InlineData("DELETE", false)]
    [InlineData("OPTIONS", false)]
    [InlineData("POST", true)]
    public void Request_that_rarely_has_a_body_waits_for_its_end(string method, bool startsEarly)
    {
        using var proxy = new ProxyFixture(loops: 1);
        proxy.Plane.RunOnEveryLoop((loop, _) =>
        {
            var input = new RequestInput(loop);
            input.AddField(":method"u8, Encoding.ASCII.GetBytes(method));
            input.EndHead();
            Assert.Equal(startsEarly, input.IsReady);
            input.End();
            Assert.True(input.IsReady);
            input.Clear();
        });
    }

    [Theory]
    [InlineData("")]
    [InlineData("--max-stream-data-bidi-local=20K --max-stream-window=20K")]
    [InlineData("--max-data=20K --max-window=20K")]
    public async Task Large_bodies_pass_in_both_directions_and_survive_a_reload_and_a_drain(string options)
    {
        using var site = new Http3Site();
        var body = RandomNumberGenerator.GetBytes(2_000_000);
        await File.WriteAllBytesAsync(site.PathOf("upload"), body);
        var client = site.RequestAsync($"-q -m POST -d {site.PathOf("upload")} --download={site.Authority.Folder} {options}");
        using var server = site.Accept(out _);
        site.Proxy.Plane.OpenFrontend(site.Frontend with { MaxConnections = 500 });
        Assert.True(body.SequenceEqual(server.ReceiveExactly(body.Length)));
        site.Proxy.Plane.CloseFrontend("www");
        server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n");
        server.Send(body);

        await client;
        Assert.Equal(SHA256.HashData(body), SHA256.HashData(await File.ReadAllBytesAsync(site.PathOf("file"))));
    }

    [Fact]
    public async Task Connection_serves_more_requests_than_may_run_at_once()
    {
        using var site = new Http3Site(isLocal: true);
        Assert.Equal(350, Regex.Count(await site.RequestAsync("-n 350"), Regex.Escape(Ok)));
    }

    [Fact]
    public async Task Concurrent_responses_share_a_slow_path()
    {
        using var site = new Http3Site();
        using var relay = new UdpRelay(site.Proxy.Endpoint);
        var client = site.RequestAsync("-n 2", via: relay.Endpoint);
        using var first = site.Accept(out _);
        using var second = site.Accept(out _);
        relay.DropReplies(_ => true);
        foreach (var server in new[] { first, second })
        {
            server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: 120000\r\n\r\n{new string('a', 120_000)}");
            site.Proxy.NextLogLine();
        }

        relay.DropReplies(_ => false);
        var streams = Regex.Matches(await client, "frm rx .* STREAM.* id=0x([04]) ").Select(frame => frame.Groups[1].Value).ToList();
        Assert.InRange(streams.Zip(streams.Skip(1)).Count(pair => pair.First != pair.Second), 30, streams.Count);
    }

    [Fact]
    public async Task Truncated_response_resets_the_stream()
    {
        using var site = new Http3Site();
        var client = site.RequestAsync();
        using (var server = site.Accept(out _))
            server.SendText("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n");
        Assert.Matches("rx .* RESET_STREAM.*0x102", await client);
    }

    [Theory]
    [InlineData(20_000)]
    [InlineData(40_000)]
    public async Task Long_target_gets_414(int length)
    {
        using var site = new Http3Site();
        Assert.Contains("[:status: 414]", await site.RequestAsync(path: new string('a', length)));
    }

    [Fact]
    public void AltSvc_names_the_port_of_the_visitor_and_is_sent_only_while_the_listener_serves_Http3()
    {
        Http3Site.Require();
        using var authority = new TestCa();
        using var site = new TlsTestSite(TlsTestSite.Settings(authority.ForBind("localhost")));
        var proxy = site.Plane;
        Assert.DoesNotContain("Alt-Svc", site.Get(""));
        proxy.Plane.OpenFrontend(proxy.Frontend with { Http3 = true });
        Assert.Contains("Alt-Svc: h3=\":443\"; ma=3600\r\n", site.Get(""));
        Assert.Contains("h3=\":443\"", site.Get("", "[::1]"));

        var other = FreePort();
        proxy.Plane.OpenFrontend(proxy.Frontend with { Http3 = true, Binds = [other, proxy.Endpoint] });
        Assert.Contains("h3=\":8443\"", site.Get("-tls1_2", "localhost:8443"));
        proxy.Plane.ChangeQuic(quic => quic.Close(proxy.Endpoint));
        Assert.DoesNotContain("Alt-Svc", site.Get(""));
    }
}
