using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using Microsoft.Playwright;

namespace HaActors.Lab.Tests.Site;

/// <summary>Operates the live page of one node over HTTPS, in a real browser.</summary>
public sealed class SingleNodePageTests
{
    private const string Host = "a", Address = "10.77.0.11", Server = "127.0.0.1:8081", Site = "shop.test:8088";
    private const string Service = "a_service_with_a_name_that_is_much_wider_than_a_phone_can_show";

    [Fact]
    public async Task Page_asks_before_an_outage_hides_the_operator_from_viewers_and_is_never_good_without_data()
    {
        BrowserSession.Require();
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var authority = new TestCa();
        using var node = new LabNode(Host, Address, Programs.Folder);
        var issued = authority.Issue("page", "127.0.0.1");
        var bundle = Path.Combine(authority.Folder, "page.bundle");
        File.WriteAllText(bundle, $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}\n");
        Programs.Serve(Host, "app", Server);
        Programs.Start($$"""
            ha.admin.http { certificate = "{{bundle}}", auth = ["alice:secret"], viewers = ["bob:secret"] }
            ha.sites."{{Site}}" { https = off, to = "{{Server}}" }
            ha.services.{{Service}} { listen = 8089, to = "{{Server}}" }

            """, node);

        await using (var alice = await OpenAsync("alice"))
        {
            await CheckRankingsAsync(alice);
            await CheckQuestionsAsync(alice);
            await CheckPhoneAsync(alice);
            await alice.WaitForTextAsync("#events li", "by alice from 127.0.0.1");

            File.AppendAllText(node.Config, "ha.admin.http.auth = [\"alice:changed\"]\n");
            Assert.Equal(0, node.Pbm("config", "reload").Status);
            await alice.WaitForTextAsync("#verdict[data-level='3']", "the login has ended");
        }

        await using var bob = await OpenAsync("bob");
        await CheckViewerAsync(bob);
        await CheckStaleDataAsync(bob, node);
    }

    private static async Task<BrowserSession> OpenAsync(string user)
    {
        var browser = await BrowserSession.StartAsync(Host, new()
        {
            BaseURL = $"https://127.0.0.1:{LabNode.PagesPort}",
            HttpCredentials = new() { Username = user, Password = "secret" },
            IgnoreHTTPSErrors = true,
        });
        await browser.WaitForTextAsync("#verdict", "1 of 1 site served");
        return browser;
    }

    private static bool Request(string path) => Programs.RunIn(
        Host, "curl", "--fail", "--noproxy", "*", "--max-time", "20", "--connect-to", "::127.0.0.1:", $"http://{Site}{path}").Status == 0;

    private static async Task CheckRankingsAsync(BrowserSession alice)
    {
        await alice.OpenAsync("site", Site);
        await alice.WaitForTextAsync(".clients.by-errors", "None.");
        Assert.True(Request("/later"));
        await alice.WaitForTextAsync(".paths.by-requests", "/later");
        await alice.ClickButtonAsync("Close dialog");
    }

    private static async Task CheckQuestionsAsync(BrowserSession alice)
    {
        await alice.OpenAsync("address", Server);
        await alice.ClickButtonAsync("Drain: no new clients");
        await alice.WaitForTextAsync("#notice", $"This takes down {Site}");
        await alice.ClickButtonAsync("Cancel");
        Assert.True(Request("/"));
        await alice.ClickButtonAsync("Close dialog");

        await alice.OpenAsync("frontend", Service);
        await alice.ClickButtonAsync("Refuse new connections");
        await alice.WaitForTextAsync("#notice", $"This takes down {Service}");
        await alice.ClickButtonAsync("Refuse new connections anyway");
        await alice.WaitForTextAsync("#verdict", "0 of 1 service served");
        await alice.OpenAsync("frontend", Service);
        await alice.ClickButtonAsync("Accept new connections");
        await alice.WaitForTextAsync("#verdict", "1 of 1 service served");
    }

    private static async Task CheckPhoneAsync(BrowserSession alice)
    {
        await alice.Page.SetViewportSizeAsync(400, 860);
        Assert.Equal(0, await alice.Page.Locator("#services .scroll").EvaluateAsync<int>("box => box.scrollWidth - box.clientWidth"));
        await alice.OpenAsync("address", Server);
        await alice.Page.FillAsync("input[name=weight]", "300");
        await alice.Page.Keyboard.PressAsync("Enter");
        await alice.WaitForTextAsync("#details #notice", "must be 0-256");
        Assert.StartsWith("weight 300", (await alice.Page.InnerTextAsync("#notice")).Trim(), StringComparison.Ordinal);
        await alice.SaveScreenshotsAsync("refusal");
        await alice.ClickButtonAsync("Close dialog");
    }

    private static async Task CheckViewerAsync(BrowserSession bob)
    {
        await bob.WaitForTextAsync("#events li", Service);
        Assert.DoesNotContain("alice", await bob.Page.TextContentAsync("body"));
        Assert.False(await bob.Page.IsVisibleAsync("#route"));
        await bob.OpenAsync("address", Server);
        await bob.WaitForTextAsync("#details", "Your login is read-only");
        await bob.ClickButtonAsync("Close dialog");
    }

    private static async Task CheckStaleDataAsync(BrowserSession bob, LabNode node)
    {
        node.Kill();
        await bob.WaitForTextAsync("#verdict[data-level='3']", "does not respond");
        await bob.Page.EvaluateAsync("""
            window.levels = [];
            new MutationObserver(() => levels.push(verdict.dataset.level)).observe(verdict, { attributeFilter: ['data-level'] });
            """);

        // As from a reverse proxy in front of the page.
        await bob.Page.RouteAsync("**/live", route => route.FulfillAsync(new RouteFulfillOptions { Status = 502 }));
        await bob.WaitForTextAsync("#verdict", "status 502");
        Assert.Empty(await bob.Page.EvaluateAsync<string[]>("levels"));
        Assert.StartsWith("No data", await bob.Page.TitleAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("served", await bob.Page.InnerTextAsync("#verdict"));
        await bob.SaveScreenshotsAsync("stale");

        await bob.Page.UnrouteAsync("**/live");
        node.Start();
        await bob.WaitForTextAsync("body:not(.stale) #verdict", "1 of 1 site served");
    }
}
