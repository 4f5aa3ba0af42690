using System.Net;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Runs Chromium against a TLS frontend with default settings.</summary>
public sealed class BrowserTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";

    private const string FetchAll = """
        async () => {
            await Promise.all([...Array(40).keys()].map(async i => (await fetch(`/part/${i}`)).text()));
            const parts = performance.getEntriesByType('resource').filter(entry => entry.name.includes('/part/'));
            const entries = [...performance.getEntriesByType('navigation'), ...parts];
            return `${entries.length} by ${[...new Set(entries.map(entry => entry.nextHopProtocol))]}`;
        }
        """;

    private const string Echo = """
        () => new Promise((resolve, reject) => {
            const socket = new WebSocket(`wss://${location.host}/echo`);
            const long = 'ä'.repeat(300000);
            const said = [];
            socket.onopen = () => socket.send('hi');
            socket.onerror = () => reject(new Error('the WebSocket broke'));
            socket.onclose = end => resolve(`${said} ${end.code} ${end.reason}`);
            socket.onmessage = message => {
                said.push(message.data === long ? 'long' : message.data);
                if (said.length === 1) socket.send(long); else socket.close();
            };
        })
        """;

    // The page's origin is port 80. Each result is a status with the headers that the script can read, or "blocked".
    private const string CallOtherOrigins = """
        async alice => {
            const call = (port, path, options) => fetch(`http://${location.hostname}:${port}${path}`, options).then(
                response => [response.status, ...['WWW-Authenticate', 'Retry-After'].filter(name => response.headers.has(name))].join(' '),
                () => 'blocked');
            const put = { method: 'PUT', headers: { 'X-Trace': '1' }, credentials: 'include' };
            const login = value => ({ method: 'PUT', headers: { Authorization: value } });
            return [
                await call(81, '/', put), await call(81, '/', { method: 'PURGE' }), await call(81, '/closed', put),
                await call(81, '/login', login('Basic eDp5')), await call(81, '/login', login(alice)),
                await call(81, '/limit', put), await call(81, '/limit', put), await call(81, '/down', put),
                await call(82, '/'), await call(82, '/', put), await call(83, '/', login(alice)), await call(83, '/', put),
            ].join(', ');
        }
        """;

    [Fact]
    public async Task Script_reads_responses_and_refusals_only_where_cors_allows_its_origin()
    {
        BrowserSession.Require();
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var files = new TempFiles();
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha.cluster { name = lab, seeds = ["{{Address}}:4053"] }
            ha.sites {
              ":80".respond = page
              ":81" {
                respond = api
                cors { origins = ["http://{{Address}}"], credentials = on }
                paths."/closed".cors.origins = []
                paths."/login".password-file = "{{files.Write("users", RandomSites.Users)}}"
                paths."/limit".rate-limit = "1/1h"
                paths."/down".to = "127.0.0.1:9"
              }
              ":82" { respond = other, cors.origins = ["https://app.example.com"] }
              ":83" { respond = public, cors.origins = "*" }
            }

            """, node);
        Poll.Until(
            () => Programs.RunIn(Host, "curl", "-sf", "-m", "5", $"http://{Address}:83/").Status == 0,
            TimeSpan.FromSeconds(60),
            "the site responds");

        await using var browser = await BrowserSession.StartAsync(Host, new() { BaseURL = $"http://{Address}" });

        Assert.Equal(
            "200, blocked, blocked, 401 WWW-Authenticate, 200, 200, 429 Retry-After, 503, blocked, blocked, 200, blocked",
            await browser.Page.EvaluateAsync<string>(CallOtherOrigins, RandomSites.Login.Split(": ")[1]));
    }

    [Fact]
    public async Task Browser_uses_http2_and_opens_a_websocket()
    {
        BrowserSession.Require();
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var authority = new TestCa();
        using var site = new EchoSite(new IPEndPoint(IPAddress.Loopback, 8081), Host);
        using var node = new LabNode(Host, Address, Programs.Folder);
        var issued = authority.Issue("site", Address);
        var bundle = Path.Combine(authority.Folder, "site.bundle");
        File.WriteAllText(bundle, $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}\n");
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              log.sessions.to = stdout
              frontends { www { mode = http, bind = ["*:443"], tls.certificates = ["{{bundle}}"], backend = app } }
              backends { app { servers { s1.address = "127.0.0.1:8081" } } }
            }

            """, node);
        Poll.Until(
            () => Programs.RunIn(Host, "curl", "-skf", "-m", "5", $"https://{Address}/").Status == 0,
            TimeSpan.FromSeconds(60),
            "the site answers");

        await using var browser = await BrowserSession.StartAsync(Host, new() { BaseURL = $"https://{Address}", IgnoreHTTPSErrors = true });
        Assert.Equal("41 by h2", await browser.Page.EvaluateAsync<string>(FetchAll));
        Assert.Equal("hi,long 1000 bye", await browser.Page.EvaluateAsync<string>(Echo));
    }
}
