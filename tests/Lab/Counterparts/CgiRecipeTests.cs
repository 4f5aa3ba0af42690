using System.Collections.Concurrent;
using HaActors.Lab.Tests.Manual;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using Microsoft.Playwright;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Uses Debian's cgit, gitweb and Smokeping in Chromium, with all examples of the guide to CGI programs together.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class CgiRecipeTests
{
    private const string Git = "http://git.example.com";

    private static readonly string[] Needed =
        ["/usr/sbin/fcgiwrap", "/usr/lib/cgit/cgit.cgi", "/usr/share/gitweb/gitweb.cgi", "/usr/sbin/smokeping"];

    [Fact]
    public async Task Pages_have_their_assets_and_links_while_a_clone_runs()
    {
        BrowserSession.Require();
        Assert.SkipUnless(Needed.All(File.Exists), "needs fcgiwrap, cgit, gitweb and Smokeping: ./ha test counterparts installs them");
        using var site = new CounterpartSite();
        var folder = StartPrograms(site);
        using var clone = Start(
            "clone", "git", "-c", "http.proxy=", "-c", $"http.curloptResolve=git.example.com:80:{Address}", "clone",
            $"{Git}/public/demo.git", $"{folder}/clone");
        Poll.Until(() => File.Exists($"{folder}/run/packing"), Poll.DefaultTimeout, () => $"git packs: {LogOf("clone")}");
        await using var browser = await BrowserSession.StartAsync(
            site.Node.Name, new() { BaseURL = Git }, $"--host-resolver-rules=MAP *.example.com {Address}", "--no-proxy-server");
        var assets = new ConcurrentQueue<(string Path, int Status, string? Type)>();
        browser.Page.Response += (_, response) =>
        {
            var path = new Uri(response.Url).AbsolutePath;
            if (!response.Request.IsNavigationRequest && path != "/favicon.ico")
                assets.Enqueue((path, response.Status, response.Headers.GetValueOrDefault("content-type")));
        };

        await UseCgitAsync(browser);
        await UseGitwebAsync(browser);
        await UseSmokepingAsync(browser.Page);

        Assert.All(assets, asset => Assert.True(asset is { Status: 304 } or { Status: 200, Type: not ("text/html" or null) }, $"{asset}"));
        string[] expected = ["/cgit.css", "/gitweb.css", "/gitweb.js", "/smokeping-screen.css", "/prototype.js"];
        Assert.All(expected, name => Assert.Contains(assets, asset => asset.Path.EndsWith(name, StringComparison.Ordinal)));
        Assert.False(clone.HasExited, LogOf("clone"));
        File.Delete($"{folder}/run/packing");
        await clone.WaitForExitAsync().WaitAsync(Poll.DefaultTimeout);
        Assert.Equal("fish-for-cats\n", await File.ReadAllTextAsync($"{folder}/clone/README"));
    }

    private static string StartPrograms(CounterpartSite site)
    {
        var guide = HowToPage.All.Single(page => page.Name == "fastcgi");
        var folder = Directory.CreateDirectory(PathOf("cgi")).FullName;
        Write("cgi/cgitrc", guide.Blocks("ini").Single().Replace("/srv", folder));
        Write("cgi/fcgiwrap", guide.Blocks("sh").Single());
        var script = Path.Combine(HowToPage.Repository, "tests/Lab/Counterparts/cgi-recipes.sh");
        using var fcgiwrap = Start("cgi", "unshare", "--mount", "sh", script, folder);
        Poll.Until(() => File.Exists($"{folder}/run/fcgiwrap.socket") || fcgiwrap.HasExited, Poll.DefaultTimeout, () => LogOf("cgi"));
        Assert.False(fcgiwrap.HasExited, LogOf("cgi"));
        var examples = string.Concat(guide.Blocks("hocon")).Replace("/run/", $"{folder}/run/").Replace("/srv", folder)
            .Replace("/var/cache/smokeping", folder).Replace("/etc/haactors/users", Write("users", RandomSites.Users));
        Programs.Start($"ha.site-defaults.https = off\n{examples}", site.Node);
        Await("demo.git", () => Run("curl", "-sS", "--max-time", "60", "--noproxy", "*", "--connect-to", $"::{Address}:", Git));
        return folder;
    }

    private static Task ClickAsync(IPage page, string link) =>
        page.GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).First.ClickAsync();

    private static async Task UseCgitAsync(BrowserSession browser)
    {
        await ClickAsync(browser.Page, "demo.git");
        await ClickAsync(browser.Page, "Feed the cats");
        await browser.WaitForTextAsync(".add", "fish-for-cats");
        await browser.Page.WaitForLoadStateAsync();
    }

    private static async Task UseGitwebAsync(BrowserSession browser)
    {
        await browser.Page.GotoAsync("/gitweb");
        await ClickAsync(browser.Page, "demo.git");
        await ClickAsync(browser.Page, "commitdiff");
        await browser.WaitForTextAsync(".diff.add", "fish-for-cats");
        Assert.StartsWith($"{Git}/gitweb/?", browser.Page.Url);
        foreach (var alias in new[] { "secret.git", "../private/secret.git" })
            Assert.Equal(404, (await browser.Page.GotoAsync($"/gitweb/?p={alias};a=log"))!.Status);
    }

    private static async Task UseSmokepingAsync(IPage page)
    {
        await page.GotoAsync("http://ping.example.com/");
        await ClickAsync(page, "Local");
        await ClickAsync(page, "Local Machine");
        await page.WaitForURLAsync("**/smokeping/smokeping.cgi?target=Local.LocalMachine");
        var widths = await page.EvaluateAsync<int[]>("[...document.querySelectorAll('img[src*=LocalMachine]')].map(i => i.naturalWidth)");
        Assert.NotEmpty(widths);
        Assert.DoesNotContain(0, widths);
    }
}
