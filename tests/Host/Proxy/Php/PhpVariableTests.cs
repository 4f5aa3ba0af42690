using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

[Trait("Tier", "Full")]
public sealed class PhpVariableTests : PhpTest
{
    private const string Dump = "<?php echo json_encode(array_filter($_SERVER, 'is_string') + ['body' => md5_file('php://input')]);";

    // docs/web/php.md has the reasons, except for the first three, which differ between any two servers.
    private static readonly string[] Differences =
    [
        "SERVER_SOFTWARE", "SERVER_PORT", "REMOTE_PORT", "HTTP_X_FORWARDED_FOR", "HTTP_X_FORWARDED_HOST", "HTTP_X_FORWARDED_PROTO",
        "HTTP_X_REAL_IP", "HTTP_TRANSFER_ENCODING", "HTTP_CONTENT_LENGTH",
    ];

    private static readonly string[] Targets = ["/", "/pretty/%C3%BC?a=1&b=%20", "/a.php", "/a.php/x%20y/z.php?q", "/d/?q"];

    private readonly IPEndPoint _nginx = TestPorts.NextEndpoint();

    private string Body => $"{Files.Folder}/body";

    [Theory]
    [InlineData("--http1.1")]
    [InlineData("--http2")]
    public async Task Variables_and_body_equal_those_behind_nginx(string version)
    {
        await StartBothAsync(http3: "off");
        string[][] requests =
        [
            ["-HCookie: a=1; b=2", "-HAuthorization: Bearer x", "-HX_Under: 1", "-HX-Empty;", $"-HX-Long: {new string('x', 300)}"],
            ["-da=1"],
            ["-XPUT", $"-d@{Body}", "-HTransfer-Encoding: chunked", "-HExpect:"],
        ];

        foreach (var (target, options) in Targets.SelectMany(_ => requests, ValueTuple.Create))
        {
            var expected = await FetchAsync(_nginx, target, [version, .. options]);
            AssertSame(expected, await FetchAsync(TlsEndpoint, target, [version, .. options]));
        }
    }

    // Debian's nginx has no HTTP/3, so it gets the same request over HTTP/2.
    [Fact]
    public async Task Http3_changes_only_the_protocol()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/gtlsclient"), "needs the Debian package ngtcp2-client");
        await StartBothAsync(http3: "on");

        foreach (var target in Targets)
        {
            var folder = Directory.CreateDirectory($"{Files.Folder}/{Guid.NewGuid()}").FullName;
            await RunAsync(
                "gtlsclient", "-q", "--exit-on-all-streams-close", $"--download={folder}", "-mPUT", $"--data={Body}",
                $"{TlsEndpoint.Address}", $"{TlsEndpoint.Port}", $"https://a.test{target}");
            var actual = Parse(await File.ReadAllTextAsync(Directory.GetFiles(folder).Single()));
            var expected = await FetchAsync(
                _nginx, target, "--http2", "-XPUT", $"-d@{Body}", "-HAccept:", "-HContent-Type:", "-A", actual["HTTP_USER_AGENT"]);
            expected["SERVER_PROTOCOL"] = "HTTP/3.0";
            AssertSame(expected, actual);
        }
    }

    [Theory]
    [InlineData("", "HTTP_COOKIE=a=1; b=2", "HTTP_X_A=1, 2", "HTTP_PROXY=", "HTTPS=", "REMOTE_ADDR=127.0.0.1", "REQUEST_URI=/x/../old?q")]
    [InlineData("ha.clients.trusted-proxies = [127.0.0.1]", "HTTPS=on", "REMOTE_ADDR=192.0.2.1", "SERVER_PORT=443")]
    [InlineData("SITE.rules = [\"set-path /index.php/new\"]", "REQUEST_URI=/old?q", "PATH_INFO=/new", "QUERY_STRING=q")]
    [InlineData("SITE { php-env { A = 1, SERVER_NAME = b }, paths.\"/old\".php-env.B = 2 }", "A=1", "B=2", "SERVER_NAME=b")]
    [InlineData("SITE.root = \"TEMP/current\"", "DOCUMENT_ROOT=TEMP/www", "SCRIPT_FILENAME=TEMP/www/index.php")]
    [InlineData("SITE.php-root = \"TEMP/current/\"", "SCRIPT_FILENAME=TEMP/current/index.php")]
    public async Task Variables_follow_the_settings(string settings, params string[] expected)
    {
        Write(Dump, "index.php");
        File.CreateSymbolicLink($"{Files.Folder}/current", "www");
        await StartAsync(more: settings.Replace("SITE", "ha.sites.\"a.test\"").Replace("TEMP", Files.Folder));

        var reply = await GetAsync(
            "a.test/x/../old?q", "Cookie: a=1", "X-A: 1", "cookie: b=2", "X-A: 2", "X_A: 3", "X.A: 4", "Proxy: a",
            "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https");

        var variables = Parse(reply.Body);
        var actual = expected.Select(pair => pair.Split('=')[0]).Select(name => $"{name}={variables.GetValueOrDefault(name)}");
        Assert.Equal(expected, actual.Select(pair => pair.Replace(Files.Folder, "TEMP")));
    }

    private static Dictionary<string, string> Parse(string text)
    {
        Assert.True(text.StartsWith('{'), text);
        return JsonSerializer.Deserialize<Dictionary<string, string>>(text)!;
    }

    private static void AssertSame(Dictionary<string, string> expected, Dictionary<string, string> actual) => Assert.All(
        expected.Keys.Union(actual.Keys).Except(Differences),
        name => Assert.Equal(expected.GetValueOrDefault(name), actual.GetValueOrDefault(name)));

    private async Task<Dictionary<string, string>> FetchAsync(IPEndPoint server, string target, params string[] options) =>
        Parse(await RunAsync("curl", ["-sSk", "--noproxy", "*", "--connect-to", $"::{server}", $"https://a.test{target}", .. options]));

    private async Task StartBothAsync(string http3)
    {
        Assert.SkipUnless(
            File.Exists("/usr/sbin/nginx") && Environment.IsPrivilegedProcess, "needs root and the Debian package nginx-light");
        Write(Dump, "index.php", "a.php", "d/index.php");
        Files.Write("body", RandomNumberGenerator.GetHexString(200_000));
        using var ca = new TestCa();
        var issued = ca.Issue("a.test");
        var pem = Files.Write("site.pem", $"{await File.ReadAllTextAsync(issued.Certificate)}\n{await File.ReadAllTextAsync(issued.Key)}");
        await StartAsync($"https = on, http3 = {http3}, certificate = \"{pem}\"", $"ha.frontends.sites-https.bind = \"{TlsEndpoint}\"");
        File.Copy("/etc/nginx/fastcgi.conf", $"{Files.Folder}/fastcgi.conf");
        await LaunchAsync(_nginx, "/usr/sbin/nginx", "-e", "stderr", "-c", Files.Write("nginx.conf", $$"""
            daemon off; master_process off; pid {{Files.Folder}}/pid;
            events { }
            http {
                access_log off; client_body_temp_path {{Files.Folder}}/bodies;
                server {
                    listen {{_nginx}} ssl http2; server_name a.test; ssl_certificate {{pem}}; ssl_certificate_key {{pem}};
                    root {{Root}};
                    location / { try_files $uri /index.php$is_args$args; }
                    location = /d/ { rewrite ^ /d/index.php; }
                    location ~ \.php(/|$) { include /etc/nginx/snippets/fastcgi-php.conf; fastcgi_pass {{Fpm}}; }
                }
            }
            """));
    }
}
