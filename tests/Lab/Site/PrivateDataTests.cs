using System.Text;
using HaActors.Config;
using HaActors.Host.Admin.Api;
using HaActors.Host.Admin.Management;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Site;

/// <summary>Requests every route of the admin pages without a login, with a read-only one, and with a read-only token.</summary>
[Trait("Tier", "Gate")]
public sealed class PrivateDataTests : IDisposable
{
    private const string Host = "a", Address = "10.77.0.11", Pages = "http://127.0.0.1:9000", Token = "0123456789abcdefghijklmnop";
    private const string Failing = "k7Qx9fToken", Link = "zR4tLink", Rule = "w8RulePath", Client = "127.0.0.77";
    private const string Operator = "alice:secret", Viewer = "bob:secret", Logins = $"auth = [\"{Operator}\"], viewers = [\"{Viewer}\"]";

    private static readonly string[] Routes =
    [
        "/", "/tables", "/metrics", "/alive", "/;csv", "/stats;csv", "/haproxy?stats;csv", "/proxies/app", "/proxies/app;csv",
        "/errors.json?view=summary", "/errors.json?view=requests", "/history.json", "/history.json?period=month",
        "/incidents.json?name=shop.test:8088",
        .. Palettes.Pages.Select(table => $"/{table.Palette}.json"),
        .. Palettes.All.Where(command => command.PageName is not null).Select(command => $"/{command.PageName}.json"),
    ];

    private readonly IDisposable _hosts = LabFixture.Hosts((Host, $"{Address}/24"));
    private readonly LabNode _node = new(Host, Address, Programs.Folder);

    public void Dispose()
    {
        _node.Dispose();
        _hosts.Dispose();
    }

    [Fact]
    public void Visitors_and_viewers_see_no_path_client_or_rule_during_or_after_failures()
    {
        Start();
        Curl("--interface", Client, $"http://127.0.0.1:8088/{Rule}?[1-3]", "-H", "Host: shop.test:8088");
        Curl("--interface", Client, $"http://127.0.0.1:8088/files/{Link}", "-H", "Host: shop.test:8088");
        Assert.Equal(0, _node.Pbm("ban", "add", "-network", Client).Status);
        Poll.Until(() => Browse(fails: true, "status").Contains(Failing), "the status has the failing path");
        // An incident keeps its first text.
        Reload("ha.alerts.delay = 1s");
        Poll.Until(() => Browse(fails: true).Contains(Failing), "an incident has the failing path");

        var shown = ReadPages(Operator);
        Assert.All([Failing, Link, Rule, "by pbm"], text => Assert.Contains(text, shown));
        CheckReaders(fails: true);

        Poll.Until(() => !Browse(fails: false).Contains("so far"), "the incident has ended");
        CheckReaders(fails: false);
    }

    private void Start()
    {
        var root = Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, "www", "files")).Parent!.FullName;
        File.CreateSymbolicLink(Path.Combine(root, "files", Link), "/etc/passwd");
        Programs.Start($$"""
            ha.alerts.delay = 1h
            ha.admin.http { {{Logins}}, tokens.monitor { secret = {{Token}}, level = user } }
            ha.sites."shop.test:8088" { https = off, to = "127.0.0.1:8081", paths."/files".root = "{{root}}/files" }
            ha.frontends.sites-http-8088.limits.login { over = "src http-req-rate 1/1m", if = "{ path-beg /{{Rule}} }", then = "deny 429" }
            ha.frontends.app { bind = "127.0.0.1:8081", mode = http, rules = ["return 500 if { path-beg /reset }", "return 200"] }

            """, _node);
    }

    /// <summary>Returns a table as an operator sees them.</summary>
    private static string Browse(bool fails, string table = "incidents")
    {
        var paths = fails ? $"{{cart,shop,news,reset/{Failing}}}" : "cart";
        Curl($"http://127.0.0.1:8088/{paths}?[1-10]", "-H", "Host: shop.test:8088");
        return Curl("-u", Operator, $"{Pages}/{table}.json");
    }

    private void CheckReaders(bool fails)
    {
        string[] secrets = [Failing, Link, Client];
        var api = Palettes.All.Where(command => command.Level == PbmLevel.User).Select(command => Pages + new ApiOperation(command).Path);
        Browse(fails);
        var forToken = Curl(["--oauth2-bearer", Token, .. api]);
        var forViewer = ReadPages(Viewer);
        Reload("ha.admin.http { auth = null, viewers = null }");
        Browse(fails);
        var forVisitor = ReadPages(login: "");
        Reload($"ha.admin.http {{ {Logins} }}");

        Assert.Contains("got status 500", forToken);
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, forToken));
        foreach (var shown in (string[])[forViewer, forVisitor])
        {
            Assert.All(["got status 500", "link-refused", "over the limit login", "by an operator"], text => Assert.Contains(text, shown));
            Assert.All([.. secrets, Rule, "by pbm"], secret => Assert.DoesNotContain(secret, shown));
        }
    }

    private void Reload(string line)
    {
        File.AppendAllText(_node.Config, $"{line}\n");
        var (status, output, error) = _node.Pbm("config", "reload");
        Assert.True(status == 0, output + error);
    }

    private static string ReadPages(string login)
    {
        var header = login.Length == 0 ? "Accept: */*" : $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}";
        var snapshot = Programs.RunIn(Host, "bash", "-c", $"""
            exec 3<>/dev/tcp/127.0.0.1/9000
            printf 'GET /live HTTP/1.0\r\nHost: 127.0.0.1\r\n%s\r\n\r\n' '{header}' >&3
            grep -m1 '"verdict"' <&3
            """).Output;
        Assert.Contains("shop.test", snapshot);
        return snapshot + Curl(["-i", "-H", header, .. Routes.Select(route => Pages + route)]);
    }

    private static string Curl(params string[] arguments) => Programs.RunIn(Host, ["curl", "-s", "-m", "20", .. arguments]).Output;
}
