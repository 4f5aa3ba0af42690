using System.Net.Sockets;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>The short keys of a site, and its defaults.</summary>
public sealed class SiteFormTests : SiteProxyTest
{
    [Theory]
    [InlineData("a.test/x", "A /x")]
    [InlineData("other.test/x", "B /x")]
    [InlineData("xn--bcher-kva.test/x", "A /x")]
    [InlineData("a.test/gone", "410")]
    [InlineData("a.test/ping", "pong")]
    [InlineData("a.test/json", "{\"a\": \"1%\"}")]
    [InlineData("a.test/dav?a", "308 /remote.php/dav?a")]
    [InlineData("a.test/dav/x", "308 /remote.php/dav/x")]
    [InlineData("a.test/home/\\/b.test", "308 /b.test")]
    [InlineData("a.test/Blocked", "403")]
    [InlineData("a.test/?q=café", "A /?q=caf%C3%A9")]
    [InlineData("a.test/é/x", "403")]
    public async Task Short_form_has_its_effect(string url, string expected)
    {
        Configure("""
            "*".to = @B
            "a.test" { to = @A, aliases = ["bücher.test"], paths {
              "/gone".respond = 410, "/ping".respond = pong, "/json".respond { type = application/json, body = "{\"a\": \"1%\"}" }
              "/dav".redirect = "/remote.php/dav", "/blocked".deny = ["127.0.0.0/8"], "/é".deny = ["127.0.0.1"]
              "/home".redirect = "/"
            } }
            """);

        Assert.Equal(expected, (await GetAsync(url)).Summary);
    }

    [Fact]
    public async Task Site_with_its_own_port_is_served_only_there()
    {
        var other = TestPorts.NextEndpoint();
        Configure($"\"a.test\".to = @A\n\"a.test:{other.Port}\".to = @B", $"ha.frontends.sites-http-{other.Port}.bind = \"{other}\"");
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { DefaultRequestHeaders = { Host = "a.test" } };

        Assert.Equal("B /", await client.GetStringAsync($"http://{other}/"));
        Assert.Equal("A /", (await GetAsync($"a.test:{other.Port}/")).Summary);
    }

    [Fact]
    public async Task File_is_served_if_it_exists_and_otherwise_the_application_responds()
    {
        var root = Path.GetDirectoryName(Files.Write("www/a.txt", "file"))!;
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(root));
        Configure($"\"a.test\" {{ to = @A, root = \"{root}\" }}");

        for (var round = 0; round < 2; round++)
        {
            Assert.Equal("file", (await GetAsync("a.test/a.txt")).Summary);
            foreach (var path in new[] { "/", "/b.txt", "/.hidden" })
                Assert.Equal($"A {path}", (await GetAsync($"a.test{path}")).Summary);
        }
    }

    [Fact]
    public async Task Login_service_admits_the_request_and_only_it_names_the_user()
    {
        await using var login = new TestServer(context =>
        {
            context.Response.StatusCode = context.Request.Headers.Cookie == "ok" ? 200 : 401;
            context.Response.Headers["Remote-User"] = "alice";
            return Task.CompletedTask;
        });
        Configure($$"""
            "a.test" { to = @A, forward-auth = "http://{{login.Endpoint}}/verify", request-headers.X-Tenant = shop, headers.X-Note = 1
              paths."/open".forward-auth = "" }
            """);

        var rejection = await GetAsync("a.test/");
        Assert.Equal((401, "1"), (rejection.Status, rejection["X-Note"]));
        await GetAsync("a.test/", "Cookie: ok", "Remote_Groups: forged", "X_Tenant: forged");
        await GetAsync("a.test/open", "Remote-User: forged");

        Assert.Equal(["alice", null], A.Requests.Select(request => request.Headers.GetValueOrDefault("Remote-User")));
        Assert.All(A.Requests, request => Assert.Equal("shop", request.Headers["X-Tenant"]));
        Assert.DoesNotContain(A.Requests.SelectMany(request => request.Headers.Values), value => value.Contains("forged"));
    }

    [Fact]
    public async Task AltSvc_of_a_server_is_removed_and_that_of_the_site_is_sent()
    {
        Configure("\"a.test\".to = @A\n\"b.test\" { to = @A, headers.Alt-Svc = clear }");
        Assert.Equal("", (await GetAsync("a.test/?h=Alt-Svc:private"))["Alt-Svc"]);
        Assert.Equal("clear", (await GetAsync("b.test/?h=Alt-Svc:private"))["Alt-Svc"]);
    }

    [Fact]
    public async Task Failure_of_the_login_service_counts_under_its_site()
    {
        await using var login = new TestServer(context =>
        {
            context.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        Configure($$""" "a.test" { to = @A, forward-auth = "http://{{login.Endpoint}}/verify" } """);

        await GetAsync("a.test/");

        Poll.Until(() => Plane.ReadCounters().Backends.Any(backend => backend.Exchanges.FailedVisits == 1), Timeout);
        Assert.Equal("site-a_test", Assert.Single(Plane.ReadCounters().Backends, backend => backend.Exchanges.Visits > 0).Backend);
        var failure = Assert.Single(Plane.TakeFailures()).Kind;
        Assert.Equal(("site-a_test", "login-service"), (failure.Backend, failure.Explain().Cause));
    }

    [Theory]
    [InlineData("http://SERVER/login?a", "/app/login?a")]
    [InlineData("http://SERVER", "/app/")]
    [InlineData("/dir/", "/app/dir/")]
    [InlineData("/sso/login", "/sso/login")]
    [InlineData("http://b.test/dir/", "http://b.test/dir/")]
    public async Task Redirect_of_a_server_is_corrected_only_if_it_cannot_be_right(string location, string expected)
    {
        await using var server = new TestServer(context =>
        {
            context.Response.Redirect(location.Replace("SERVER", $"127.0.0.1:{context.Connection.LocalPort}"));
            return Task.CompletedTask;
        });
        Configure($"\"a.test\".paths.\"/app\" {{ to = \"{server.Endpoint}\", strip-prefix = on }}");

        Assert.Equal($"302 {expected}", (await GetAsync("a.test/app/dir")).Summary);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Server_learns_that_its_client_has_left_unless_it_has_only_finished_sending(bool waits)
    {
        var release = new TaskCompletionSource();
        var aborted = new TaskCompletionSource();
        await using var server = new TestServer(async context =>
        {
            context.RequestAborted.Register(() => aborted.TrySetResult());
            await Task.WhenAny(release.Task, aborted.Task);
            await context.Response.WriteAsync("late");
        });
        Configure($"\"a.test\".to = \"{server.Endpoint}\"");
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(Endpoint);
        using var reader = new StreamReader(new NetworkStream(client));
        if (!waits)
            client.SetRawSocketOption((int)ProtocolType.Tcp, optionName: 3, BitConverter.GetBytes(1));   // TCP_CORK: FIN with the data
        await client.SendAsync("GET / HTTP/1.0\r\nHost: a.test\r\n\r\n"u8.ToArray());
        if (!waits)
            client.Shutdown(SocketShutdown.Send);
        Poll.Until(() => !server.Requests.IsEmpty, Timeout);
        await Task.Delay(TimeSpan.FromSeconds(0.5));

        if (waits)
        {
            client.Shutdown(SocketShutdown.Send);
            await aborted.Task.WaitAsync(Timeout);
            return;
        }

        release.SetResult();
        Assert.EndsWith("late", await reader.ReadToEndAsync().WaitAsync(Timeout));
    }

    [Theory]
    [InlineData("to = @B")]
    [InlineData("to = @B, deny = [\"127.0.0.0/8\"]")]
    [InlineData("to = @B, backend.max-body-size = 1")]
    public async Task Buffered_request_keeps_its_configuration_through_a_reload(string keys)
    {
        Configure("\"a.test\" { to = @A, buffer-requests = on }");
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        using var reader = new StreamReader(client.GetStream());
        await client.Client.SendAsync(
            "PUT / HTTP/1.1\r\nHost: a.test\r\nConnection:close\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n"u8.ToArray());
        Assert.Equal("HTTP/1.1 100 Continue", await reader.ReadLineAsync().WaitAsync(Timeout));

        Configure($"\"a.test\" {{ {keys} }}");
        Plane.RunOnEveryLoop((_, _) => { });
        await client.Client.SendAsync("2\r\nab\r\n0\r\n\r\n"u8.ToArray());

        Assert.Contains("A /", await reader.ReadToEndAsync().WaitAsync(Timeout));
        var request = Assert.Single(A.Requests);
        Assert.Equal(("2", "ab"), (request.Headers["Content-Length"], request.Body));
        Assert.Empty(B.Requests);
    }

    [Fact]
    public void Path_inherits_response_buffering_and_can_turn_it_off() => Assert.Equal(
        ["a.test", "a.test/a"],
        Read("\"a.test\" { to = @A, buffer-responses = on, paths { \"/a\".to = @B, \"/b\".buffer-responses = off } }").Backends
            .Where(backend => backend.Http.BuffersResponses == true).Select(each => each.Title).Order());

    [Fact]
    public void Path_inherits_buffering_and_can_turn_it_off()
    {
        const string Site = "\"a.test\" { to = @A, paths { \"/a\".to = @B, \"/b\".buffer-requests = off } }";

        Assert.All(["site", "backend"], level => Assert.Equal(
            ["a.test", "a.test/a"],
            Read(Site, $"ha.{level}-defaults.buffer-requests = on").Backends
                .Where(backend => backend is { Servers.IsEmpty: false, Http.RequestBufferSize: > 0 }).Select(each => each.Title).Order()));
    }
}
