using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Operates the live page in a real browser and compares it with the state of the network.</summary>
[RunsInPairs]
public sealed class LivePageTests
{
    private const string Login = "alice:secret";
    private const string Cart = "http://shop.example.com:8088/cart?token=secret", CartServer = "127.0.0.1:1";

    [Fact]
    public async Task Web_dashboard_can_drain_a_node_and_move_a_vip_and_shows_a_node_failure()
    {
        BrowserSession.Require();
        using var site = new SiteUnderTest(nodes: 3, addresses: 6, slowTimers: false);
        LabSite.Configure($"ha.admin.http.auth = [\"{Login}\"]", site.Lab.GetNode("h1"));
        site.Lab.GetNode("h1").Login = Login;
        LabSite.AppendSharedConfig($$"""
            ha.node.local-keys = ["ha.admin.http.auth"]
            ha.frontends.shop { bind = "*:8088", mode = http, rules = ["use-backend cart if { host shop.example.com }"] }
            ha.backends.cart { retries = 0, servers.c1.address = "{{CartServer}}" }
            """);
        var servers = Path.Combine(LabNetwork.StateFolder, "app.servers");
        File.WriteAllText(servers, "");
        LabSite.AppendSharedConfig($"ha.backends.app.discovery.file = \"{servers}\"");
        using var sites = new SitesOnPage(site);
        LabSite.ShortenDownAfter();
        site.StartAndPickPair();
        var crowd = LabSite.StartLoad(site.Lab.Addresses, 12, lifetime: null);
        await using var alice = await BrowserSession.StartAsync(site.Lab.GetNode("h1"), Login);
        await alice.WaitForTextAsync("#verdict", "6 of 6 addresses served");
        await alice.WaitForTextAsync("#sources td", $"file {servers}");
        await alice.WaitForTextAsync("#source", "version ");

        await sites.CheckTrafficAsync(alice);
        await ExplainErrorAsync(site, alice);
        await RepairCartAsync(alice);
        await DrainAsync(site, alice);
        await MoveAsync(site, alice);

        LabNetwork.SetCable("h2", plugged: false);
        site.Lab.GetNode("h2").Kill();
        await alice.WaitForTextAsync("#addresses", "h2 missing");
        await alice.WaitForTextAsync("#verdict", "6 of 6 addresses served");
        await alice.WaitForTextAsync("#verdict", "degraded: node h2 does not respond");
        site.Await("the others have its addresses", () => site.Lab.HoldAllVips(site.Nodes("h1", "h3")));
        await alice.SaveScreenshotsAsync();
        crowd.Stop();
        await alice.Page.SetViewportSizeAsync(400, 860);
        Assert.Equal(0, await alice.Page.Locator("#addresses .scroll").EvaluateAsync<int>("box => box.scrollWidth - box.clientWidth"));
        await sites.CheckDeadServerAsync(alice);
    }

    /// <summary>A request fails on h3, and the page of h1 explains why.</summary>
    private static async Task ExplainErrorAsync(SiteUnderTest site, BrowserSession alice)
    {
        var errors = alice.Page.Locator(".subject[data-kind=errors][data-name='frontend shop']");
        // The page counts errors from its first sample of the frontend.
        for (var attempt = 0; attempt < 120 && !await errors.IsVisibleAsync(); attempt++)
        {
            RequestCart(times: 1);
            await Task.Delay(500);
        }

        site.Await(
            "h1 lists the error", () => site.Lab.GetNode("h1").Pbm("lb", "errors", "-backend", "cart").Output.Contains("connect-failed"));
        await errors.ClickAsync();
        await alice.WaitForTextAsync(".causes li", "503 The server refused the connection");
        await alice.WaitForTextAsync(".requests li", "GET /cart The server");
        await alice.WaitForTextAsync(".requests li", "on h3, shop → cart → c1, ID ");
        await alice.SaveScreenshotsAsync("errors");
        await alice.Page.Keyboard.PressAsync("Escape");

        await alice.Page.FillAsync("#url", Cart);
        await alice.ClickButtonAsync("Show route");
        await alice.WaitForTextAsync("#details dd", "use-backend cart if");
        await alice.Page.Keyboard.PressAsync("Escape");
        await alice.Page.FillAsync("#url", "");
        await alice.OpenAsync("frontend", "shop");
        await alice.WaitForTextAsync("#details dt", "Host names");
        await alice.Page.Keyboard.PressAsync("Escape");
    }

    /// <summary>Enough failures make a finding. It takes a place in the header until requests succeed again.</summary>
    private static async Task RepairCartAsync(BrowserSession alice)
    {
        RequestCart(times: 10);
        await alice.WaitForTextAsync("#verdict", $"requests to {CartServer} fail");

        Programs.Serve("h3", "cart", CartServer);
        // Counters are sampled, so a success in the same second as a failure proves no recovery.
        var recovery = alice.WaitForAbsenceAsync("#verdict", CartServer);
        while (await Task.WhenAny(recovery, Task.Delay(500)) != recovery)
            RequestCart(times: 3);
        await recovery;
        Assert.True(RequestCart(times: 1));
    }

    /// <returns>True if the last request has succeeded.</returns>
    private static bool RequestCart(int times)
    {
        string[] curl = ["curl", "--fail", "--noproxy", "*", "--max-time", "20", "--connect-to", "::127.0.0.1:"];
        return Programs.RunIn("h3", [.. curl, .. Enumerable.Repeat(Cart, times)]).Status == 0;
    }

    private static async Task DrainAsync(SiteUnderTest site, BrowserSession alice)
    {
        var node = site.Lab.GetNode("h3");
        await alice.OpenAsync("node", "h3");
        foreach (var address in site.Lab.VipsOn(node))
            await alice.WaitForTextAsync("#details li", $"{VipOf(address)} h3 →");
        await alice.ClickButtonAsync("Drain h3");
        await alice.WaitForTextAsync("#verdict", "h3 drained");
        await alice.WaitForTextAsync("#events li", "h3 is drained");
        await alice.WaitForTextAsync("#events li", "by alice from 127.0.0.1");
        site.Await("h3 is empty", () => site.Lab.VipsOn(node).Count == 0);

        await alice.OpenAsync("node", "h3");
        await alice.ClickButtonAsync("Undrain h3");
        site.Await("h3 has its share again", () => site.Lab.IsBalanced([.. site.Lab.Nodes]));
    }

    private static async Task MoveAsync(SiteUnderTest site, BrowserSession alice)
    {
        var address = site.Lab.Addresses[0];
        var target = site.Lab.VipsOn(site.Lab.GetNode("h1")).Contains(address) ? "h3" : "h1";
        await alice.OpenAsync("vip", VipOf(address));
        await alice.ClickButtonAsync($"Move to {target}");
        await alice.WaitForTextAsync("#addresses td.owner", "pinned");
        // The previous owner releases the address last.
        site.Await($"{target} alone has it", () => site.Lab.ReadHolders().GetValueOrDefault(address) == target);
    }

    /// <summary>Returns the name of the address's VIP in the lab's configuration.</summary>
    private static string VipOf(string address) => $"v{int.Parse(address.Split('.')[^1]) - 100}";
}
