using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Downloads;

/// <summary>The server @A adds each parameter h=NAME:VALUE as a header, and so plays the application.</summary>
public sealed class InternalPathTests : DownloadTest
{
    private const string Internal = "paths.\"/in\" { root = \"@DIR/www/data\", internal = on }\n";
    private const string Application = $"to = @A\n{Internal}";

    public InternalPathTests() => Create("data/a.txt", "data/a.txt.gz", "data/.env", "data/a.php", "data/d/index.html", "secret");

    [Theory]
    [InlineData("/in/a.txt", "data/a.txt")]
    [InlineData("//%69n/./a%2etxt?x", "data/a.txt")]
    [InlineData("/in/.env", "data/.env")]
    [InlineData("/in/a.php", "data/a.php")]
    [InlineData("/in/a%252etxt", "404")]
    [InlineData("/in/d/", "404")]
    [InlineData("/in", "404")]
    [InlineData("/in/out", "403")]
    [InlineData("/in/../secret", "502")]
    [InlineData("/in/d%2f%2e%2e%2f..%2fsecret", "502")]
    [InlineData("/in/a.txt%00", "502")]
    [InlineData("/inner/a.txt", "502")]
    [InlineData("/public/secret", "502")]
    [InlineData("/other/secret", "502")]
    [InlineData("http://a.test/in/a.txt", "502")]
    public async Task Header_names_only_a_file_in_an_internal_path_of_its_site(string target, string expected)
    {
        Link("data/out", "../secret");
        Start(
            $"{Application}paths.\"/public\".root = \"@DIR/www\"",
            "ha.sites.\"b.test\" { to = @A, paths.\"/other\" { root = \"@DIR/www\", internal = on } }");

        Assert.Equal(expected, (await GetAsync(Url($"X-Accel-Redirect:{target}"), "Accept-Encoding: gzip")).Summary);
    }

    [Theory]
    [InlineData(Application, "names /rails/a.css, which is outside", "X-Accel-Redirect:/rails/a.css?token=secret")]
    [InlineData(Application, "names /in/a.txt, but the response has 2", "X-Accel-Redirect:/in/a.txt", "X-Accel-Redirect:/in/b")]
    [InlineData("to = @A", "names /in/a.txt, but the site has no internal path", "X-Accel-Redirect:/in/a.txt")]
    public async Task Refusal_shows_the_path_that_the_application_has_named(string keys, string expected, params string[] headers)
    {
        Start(keys);

        Assert.Equal(502, await StatusAsync(Url(headers)));

        Assert.Contains(expected, ReasonOf("internal-redirect"));
    }

    [Fact]
    public async Task Client_gets_the_headers_of_the_application_except_those_of_its_body()
    {
        Start($"{Application}headers {{ X-Site = 1, X-Both = site }}, paths.\"/in\".headers.X-Both = internal");
        string[] kept = ["Content-Type:text/x-own", "Content-Disposition:attachment", "Content-Security-Policy:sandbox", "Set-Cookie:a=1"];

        var reply = await GetAsync(Url([.. kept, "X-Accel-Redirect:/in/a.txt", "Content-Encoding:gzip", "ETag:\"own\""]));

        string[] expected = [.. kept, "X-Site:1", "X-Both:internal", "Cache-Control:private", "X-Accel-Redirect:", "Content-Encoding:"];
        Assert.Equal(expected, expected.Select(line => line.Split(':')[0]).Select(name => $"{name}:{reply[name]}"));
        Assert.Equal(304, await StatusAsync(Url("X-Accel-Redirect:/in/a.txt"), $"If-None-Match: {reply["ETag"]}"));
    }

    [Theory]
    [InlineData("sticky = on", "a.txt", "^S=1,ha-[^,]+$")]
    [InlineData("sticky = on", "missing", "^S=1,ha-[^,]+$")]
    [InlineData("backend.cookie { name = S, prefix = on }", "a.txt", "^S=[^,]+~1$")]
    [InlineData("backend.cookie { name = S, prefix = on }", "missing", "^S=[^,]+~1$")]
    public async Task Download_binds_its_client_to_the_server_that_has_named_the_file(string keys, string name, string expected)
    {
        Start($"to = [@A, @B]\n{Internal}{keys}");
        var redirect = $"X-Accel-Redirect:/in/{name}";

        var cookies = (await GetAsync(Url(redirect, "Set-Cookie:S=1")))["Set-Cookie"];

        Assert.Matches(expected, cookies);
        var cookie = cookies.Split(',')[^1].Split(';')[0];
        for (var i = 0; i < 4; i++)
            Assert.Empty((await GetAsync(Url(redirect), $"Cookie: {cookie}"))["Set-Cookie"]);
        Assert.Equal(5, Math.Max(A.Requests.Count, B.Requests.Count));
    }

    [Theory]
    [InlineData("sticky = on", "^S=1,ha-[^,]+$")]
    [InlineData("backend.cookie { name = S, prefix = on }", "^S=[^,]+~1$")]
    public async Task Unreadable_folder_binds_its_client_too(string keys, string expected)
    {
        Start($"to = [@A, @B]\n{Internal}{keys}");
        Directory.Delete($"{Root}/data", recursive: true);

        var reply = await GetAsync(Url("X-Accel-Redirect:/in/a.txt", "Set-Cookie:S=1"));

        Assert.Equal(503, reply.Status);
        Assert.Matches(expected, reply["Set-Cookie"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("ha.clients.trusted-proxies = [127.0.0.1]")]
    public async Task Every_request_reaches_the_application_and_gets_the_current_file(string more)
    {
        Start($"{Application}cache.default-max-age = 1h", more);
        var url = Url("X-Accel-Redirect:/in/new", "Cache-Control:public,max-age=600");

        Assert.Equal(404, await StatusAsync(url, "X-Forwarded-For: 192.0.2.1"));
        foreach (var content in new[] { "first", "other" })
        {
            Write(content, "data/new");
            Assert.Equal(content[1..], (await GetAsync(url, "X-Forwarded-For: 192.0.2.1", "Range: bytes=1-")).Body);
            Assert.Equal(content, (await GetAsync(url, "X-Forwarded-For: 192.0.2.1")).Summary);
        }

        Assert.Equal(5, A.Requests.Count);
    }

    [Theory]
    [InlineData("200 OK\r\nContent-Length: 10", "data/a.txt")]
    [InlineData("204 No Content", "data/a.txt")]
    [InlineData("403 Forbidden\r\nContent-Length: 0\r\nConnection: close", "403")]
    public async Task Success_is_followed_and_a_connection_whose_body_never_came_is_closed(string head, string expected)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Start($"to = \"{listener.LocalEndpoint}\"\n{Internal}");

        var pending = SendAsync("POST / HTTP/1.0\r\nHost: a.test\r\nContent-Length: 2\r\n\r\nab");
        using var server = await listener.AcceptTcpClientAsync().WaitAsync(Timeout);
        using var reader = new StreamReader(server.GetStream());
        await reader.ReadLineAsync().WaitAsync(Timeout);
        await server.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {head}\r\nX-Accel-Redirect: /in/a.txt\r\n\r\n"));

        var reply = await pending;
        Assert.Equal((expected, ""), (reply.Summary, reply["X-Accel-Redirect"]));
        if (head.Contains("Content-Length"))
            Assert.True(await Record.ExceptionAsync(() => reader.ReadToEndAsync().WaitAsync(Timeout)) is null or IOException);
    }

    [Fact]
    public async Task Rest_of_an_upload_is_not_read_as_the_next_request()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Start($"to = \"{listener.LocalEndpoint}\"\n{Internal}");
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);

        await client.GetStream().WriteAsync("POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: 1000\r\n\r\nab"u8.ToArray());
        using var server = await listener.AcceptTcpClientAsync().WaitAsync(Timeout);
        await server.GetStream().ReadExactlyAsync(new byte[1]);
        await server.GetStream().WriteAsync("HTTP/1.1 204 No Content\r\nX-Accel-Redirect: /in/a.txt\r\n\r\n"u8.ToArray());

        var response = await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout);
        Assert.Matches("(?s)Connection: close.*data/a.txt$", response);
    }

    [Theory]
    [InlineData(Application, false)]
    [InlineData("to = @A", true)]
    public async Task Mapping_of_a_client_reaches_only_an_application_without_an_internal_path(string keys, bool isForwarded)
    {
        Start(keys);
        string[] names = ["X-Accel-Mapping", "X_Accel_Mapping", "X-Sendfile-Type"];

        await GetAsync("a.test/", [.. names.Select(name => $"{name}: x")]);

        Assert.All(names, name => Assert.Equal(isForwarded, A.Requests.Single().Headers.ContainsKey(name)));
    }

    [Fact]
    public async Task No_other_way_leads_to_the_files()
    {
        Create("data/public/a", "open/a");
        Link("link", "data");
        Link("open/file", "../data/a.txt");
        Link("open/a.gz", "../data/a.txt.gz");
        Start(Internal + """
            root = "@DIR/www", listing = on, rules = ["replace-path ^/x/(.*) /\\1", "allow"]
            paths { "/public".root = "@DIR/www/data/public", "*.gz".to = @A, "/in/d".log = off }
            """);
        string[] closed = ["/in", "/in/", "/in/a.txt", "//%69n/a.txt", "/in/a.txt.gz", "/in/d/", "/data/", "/data/a.txt", "/x/data/a.txt"];

        await ExpectAsync([.. closed.Concat(["/data/d", "/link/a.txt", "/link/", "/open/file"]).Select(target => $"{target} = 404")]);
        await ExpectAsync("/public/a = data/public/a");
        Assert.Equal("open/a", (await GetAsync("a.test/open/a", "Accept-Encoding: gzip")).Body);
        Assert.DoesNotMatch("href=\"(data|link|file|a.gz)", (await GetAsync("a.test/")).Summary + (await GetAsync("a.test/open/")).Summary);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Php_sends_an_upload_that_it_never_runs()
    {
        Write("<?php header('X-Accel-Redirect: /in/upload.php');", "get.php");
        Write(PrintScript, "data/upload.php");
        await StartAsync(Expand($"{Internal}fallback = \"\""));

        await ExpectAsync($"/get.php = {PrintScript}", "/data/upload.php = 404", "/data/upload.php/x = 404", "/in/upload.php = 404");
    }

    [Theory]
    [InlineData("root = /srv, internal = on", "applies only to an entry of paths")]
    [InlineData("to = @A, paths.\"*.pdf\" { root = /srv, internal = on }", "applies only to an entry of paths")]
    [InlineData("to = @A, paths.\"/a\" { root = /srv, to = @B, internal = on }", "applies only to an entry of paths")]
    [InlineData("root = /srv, paths.\"/a\".internal = on", "applies only to an entry of paths")]
    [InlineData($"{Application}paths.\"/in\".listing = on", "has no effect in an internal path")]
    [InlineData($"{Application}paths.\"/in/d\".password-file = \"@USERS\"", "has no effect in an internal path")]
    public void Key_that_would_have_no_effect_is_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(Expand(TextOf($"\"a.test\" {{ {keys} }}"))).Rule);

    [Theory]
    [InlineData("\"b.test\".root = \"@DIR//www/\"", "publishes")]
    [InlineData("\"b.test\" { root = /usr, link-targets = [\"@DIR/www/data\"] }", "publishes")]
    [InlineData("\"a.test\".root = \"@DIR/www/data/\"", "so its files get 404")]
    [InlineData("\"a.test\".paths.\"/all\".root = /", "serves every file")]
    [InlineData("\"a.test\".paths.\"/all\" { root = /, internal = on }", null)]
    [InlineData("\"a.test\".root = \"@DIR/www\", \"b.test\".root = \"@DIR/www/data/d\"", null)]
    [InlineData($"\"b.test\" {{ root = \"@DIR/www\", {Internal} }}", null)]
    public void Overlap_that_the_node_cannot_resolve_is_reported(string sites, string? expected)
    {
        var result = TestConfig.Text(Expand(TextOf($"\"a.test\" {{ {Application} }}\n{sites}")));

        var warnings = result.Warnings.Where(warning => warning.Contains("internal")).ToList();

        Assert.Empty(result.Errors);
        Assert.Equal(expected is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains(expected!, warning));
    }

    private static string Url(params string[] headers) =>
        $"a.test/get?{string.Join('&', headers.Select(header => $"h={Uri.EscapeDataString(header)}"))}";
}
