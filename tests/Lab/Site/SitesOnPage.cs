using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Site;

/// <summary>The sites of <see cref="LivePageTests"/>, and the steps that test them. Two sites share a server that the test ends.</summary>
internal sealed class SitesOnPage : IDisposable
{
    private const string SharedServer = "10.77.0.11:9090";
    private const string Shop = "https://shop.example.com:8443", Blog = "http://blog.example.com:8090";

    private static readonly string[] Curl =
        ["curl", "--silent", "--insecure", "--noproxy", "*", "--max-time", "20", "--connect-to", "::127.0.0.1:"];

    private readonly SiteUnderTest _site;
    private readonly Process _server;
    private Process? _visitor;

    public SitesOnPage(SiteUnderTest site)
    {
        _site = site;
        var file = Path.Combine(LabNetwork.StateFolder, "shop.pem");
        using var certificate = TestCa.SelfSigned("shop.example.com", TimeSpan.FromDays(60));
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        LabSite.AppendSharedConfig($$"""
            ha.frontends { sites-http.bind = "*:8090", sites-https.bind = "*:8443" }
            ha.sites {
              "shop.example.com" { aliases = [store.example.com], certificate = "{{file}}", to = ["10.77.0.11:8081", "10.77.0.13:8081"] }
              "blog.example.com" { https = off, to = "{{SharedServer}}", backend.server-failover = off }
              "wiki.example.com" { https = off, to = ["{{SharedServer}}", "10.77.0.13:8082"], cache.default-max-age = 1h }
            }
            """);
        _server = StartOn("h1", Programs.Find("lab"), "serve", "h1", SharedServer);
    }

    public async Task CheckTrafficAsync(BrowserSession alice)
    {
        await alice.WaitForTextAsync(Row("shop"), "valid until");
        await alice.WaitForTextAsync("#certificates tbody", "shop.example.com");
        await alice.WaitForTextAsync(Row("blog"), "1/1 up");
        Request("h1", $"{Shop}/cart?token=secret[1-3]");
        Request("h3", "https://store.example.com:8443/cart?token=secret[1-4]");
        Request("h3", $"{Blog}/<i>x</i>");
        _site.Await("h1 has the requests of both nodes", () =>
            Pbm("lb", "paths", "shop.example.com", "-o", "json").Contains("\"requests\":7,") && Pbm("lb", "paths").Contains("<i>"));
        Assert.DoesNotContain("secret", Pbm("lb", "paths"));
        await alice.WaitForTextAsync($"{Row("shop")} .total", "7");

        await alice.OpenAsync("site", "shop.example.com");
        await alice.WaitForTextAsync(".paths.by-requests tbody tr", "/cart 7");
        await alice.WaitForTextAsync(".clients tbody tr", "127.0.0.1 7");
        await alice.Page.Keyboard.PressAsync("Escape");
        await alice.ClickButtonAsync("Top");
        await alice.WaitForTextAsync(".paths.by-requests tbody tr", "blog.example.com/<i>x</i>");
        await alice.SaveScreenshotsAsync("rankings");
        await alice.Page.Keyboard.PressAsync("Escape");

        Request("h3", "http://wiki.example.com:8090/{start,start,start,start}");
        await alice.WaitForTextAsync($"{Row("wiki")} .cache", "75 % from cache");
        await alice.OpenAsync("site", "wiki.example.com");
        await alice.WaitForTextAsync("#details .pool .cache", "75 % from cache");
        await alice.Page.Keyboard.PressAsync("Escape");

        await alice.Page.FillAsync("#filter", "store.example");
        Assert.Equal(["shop.example.com"], await alice.Page.Locator("#sites tbody .subject[data-kind=site]").AllTextContentsAsync());
        Assert.Equal(["10.77.0.11:8081", "10.77.0.13:8081"], await alice.Page.Locator("#servers .subject").AllTextContentsAsync());
        await alice.Page.FillAsync("#filter", "");
        _visitor = StartOn("h1", [.. Curl, "--rate", "20/s", $"{Shop}/products?page=[1-6000]"]);
    }

    public async Task CheckDeadServerAsync(BrowserSession alice)
    {
        _server.Kill();
        await alice.WaitForTextAsync("#verdict > :first-child", $"blog.example.com is down: {SharedServer} refuses connections");
        await alice.OpenAsync("headline", "Findings");
        await alice.WaitForTextAsync("#details li", $"{SharedServer} down (blog.example.com unavailable; wiki.example.com degraded)");
        await alice.Page.Keyboard.PressAsync("Escape");
        await alice.Page.SetViewportSizeAsync(1400, 860);
        await alice.WaitForTextAsync("#verdict > :nth-child(2)", "2 of 3 sites served");
        Assert.Equal(3, await alice.Page.Locator("#verdict > *").CountAsync());
        await alice.WaitForTextAsync("#verdict", "h2 missing");
        await alice.WaitForTextAsync("#findings", "10.77.0.12:8081, 10.77.0.12:8082 down (app degraded)");
        await alice.WaitForTextAsync("#events li", "(blog.example.com, wiki.example.com)");
        Assert.DoesNotContain("site-", await alice.Page.TextContentAsync("body"));
        await alice.WaitForTextAsync("#sites tbody tr:first-child:has(.state.down)", "blog.example.com");
        await alice.WaitForTextAsync(Row("wiki"), "degraded");
        await alice.OpenAsync("site", "blog.example.com");
        await alice.WaitForTextAsync("#details .pool .latency", "Latency –");
        await alice.WaitForTextAsync("#details-body > :first-child h3", $"down {SharedServer} down");
        await alice.WaitForTextAsync("#details-body > :first-child p", "Since 20");
        await alice.Page.Keyboard.PressAsync("Escape");

        Request("h1", $"{Blog}/post");
        await alice.OpenAsync("errors", "site blog.example.com");
        await alice.WaitForTextAsync(".requests li", "GET /post The backend has no usable server");
        await alice.Page.Keyboard.PressAsync("Escape");
        await alice.WaitForTextAsync("#incidents li", $"{SharedServer} down");
        Assert.Equal(1, await alice.Page.Locator("#sites .strip:has(.bar-d)").CountAsync());
        await alice.OpenAsync("incidents", "blog.example.com");
        await alice.WaitForTextAsync("#details .incidents li", "so far");
        await alice.Page.Keyboard.PressAsync("Escape");
        await alice.SaveScreenshotsAsync("dead-server");
        await alice.Page.SetViewportSizeAsync(400, 860);
        Assert.Equal(0, await alice.Page.Locator("#sites .scroll").EvaluateAsync<int>("box => box.scrollWidth - box.clientWidth"));
        await alice.WaitForTextAsync($"{Row("blog")} .reason", $"{SharedServer} down, for ");
        var heights = await alice.Page.Locator("button:visible").EvaluateAllAsync<int[]>("all => all.map(each => each.offsetHeight)");
        Assert.All(heights, height => Assert.InRange(height, 24, int.MaxValue));
        await CheckSilenceAsync(alice);
    }

    public void Dispose()
    {
        foreach (var process in new[] { _server, _visitor }.OfType<Process>())
        {
            process.Kill();
            process.Dispose();
        }
    }

    private static string Row(string site) => $"#sites tr:has-text('{site}.example.com')";

    private static void Request(string node, string url) => Assert.Equal(0, Programs.RunIn(node, [.. Curl, url]).Status);

    private static Process StartOn(string node, params string[] command) => Shell.Start(
        Path.Combine(LabNetwork.StateFolder, "sites.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(node), .. command]);

    private async Task CheckSilenceAsync(BrowserSession alice)
    {
        await alice.OpenAsync("site", "blog.example.com");
        await alice.ClickButtonAsync("1 h");
        await alice.WaitForTextAsync(Row("blog"), "silenced");
        Assert.Contains("alerts about blog.example.com", Pbm("alerts", "show"));
        _site.Await("h3 has the silence", () => _site.Lab.GetNode("h3").Pbm("alerts", "show").Output.Contains("alerts about blog"));
        await alice.OpenAsync("site", "blog.example.com");
        await alice.ClickButtonAsync("End the silence");
        await alice.WaitForAbsenceAsync(Row("blog"), "silenced");
    }

    private string Pbm(params string[] words) => _site.Lab.GetNode("h1").Pbm(words).Output;
}
