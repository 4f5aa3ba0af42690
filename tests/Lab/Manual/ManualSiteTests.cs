using System.Collections.Concurrent;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using Microsoft.Playwright;

namespace HaActors.Lab.Tests.Manual;

/// <summary>Reads the site of <c>./ha docs</c> in Chromium. It is served below a path, as GitHub Pages does.</summary>
[Trait("Tier", "Release")]
public sealed class ManualSiteTests
{
    private const string Origin = "http://127.0.0.1:8080";

    private static readonly string Folder = Path.Combine(HowToPage.Repository, "artifacts/docs");

    private static readonly (string Query, string Answer)[] Searches =
    [
        ("502", "haactors errors"), ("upload limit", "max-body-size"), ("nopreempt", "preempt = false"),
        ("how to drain a node --wait", "node undrain"), ("reverse proxy", "Add a site"), ("SSL", "certificate"), ("mTLS", "client-ca"),
        ("whitelist", "allow = "), ("bad gateway", "haactors errors"), ("sticky sessions for zebras", "sticky"), ("wildcrad", "DNS-01"),
    ];

    [Theory]
    [InlineData(1400)]
    [InlineData(400)]
    public async Task Sidebar_diagram_examples_and_first_search_results_work_without_another_host(int width)
    {
        BrowserSession.Require();
        Assert.SkipUnless(File.Exists($"{Folder}/site/index.html"), "needs the site: ./ha test release builds it");
        using var hosts = LabFixture.Hosts(("reader", "10.0.0.9/24"));
        using var server = Shell.Start(
            $"{LabNetwork.StateFolder}/site.log",
            "ip", "netns", "exec", LabNetwork.NamespaceOf("reader"), "python3", "-m", "http.server", "-d", Folder, "8080");
        Poll.Until(() => Programs.RunIn("reader", "ss", "-ltn").Output.Contains(":8080"), TimeSpan.FromMinutes(1), "it is served");
        await using var browser = await BrowserSession.StartAsync(
            "reader", new() { BaseURL = Origin, ViewportSize = new() { Width = width, Height = 860 } });
        var page = browser.Page;
        var requests = new ConcurrentQueue<string>();
        page.Context.Request += (_, request) => requests.Enqueue(request.Url);

        await page.GotoAsync("/site/docs/start/tutorial.html");
        if (width == 400)
            await browser.ClickButtonAsync("Show table of contents");
        await page.Locator("#toc").GetByText("Concepts and glossary").ClickAsync();
        await browser.WaitForTextAsync("pre.mermaid svg", "owns the VIP");
        await SaveScreenshotAsync(page, "diagram");
        foreach (var (query, answer) in Searches)
            Assert.Contains(answer, await ReadFirstResultAsync(browser, query));

        await page.GotoAsync("/site/docs/web/recipes.html");
        await page.Locator(".lang-hocon .hljs-attr").First.WaitForAsync();
        Assert.True(await page.Locator("pre, pre code").EvaluateAllAsync<bool>("all => all.every(e => e.scrollWidth <= e.clientWidth)"));
        Assert.All(requests, url => Assert.StartsWith(Origin, url));
    }

    /// <summary>Follows the first result, and returns the text that is then on the screen.</summary>
    private static async Task<string> ReadFirstResultAsync(BrowserSession browser, string query)
    {
        var page = browser.Page;
        await page.FillAsync("#search-query", query);
        await browser.WaitForTextAsync(".search-list", query);
        await SaveScreenshotAsync(page, $"{query}-results");
        await page.Locator(".item-title a").First.ClickAsync();
        await Assertions.Expect(page.Locator("article :target")).ToBeInViewportAsync(new() { Timeout = 60_000 });
        await page.Locator("#search-query:enabled").WaitForAsync();
        await SaveScreenshotAsync(page, query);
        Assert.True(await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{page.Url} is too wide");
        return await page.EvaluateAsync<string>("""
            [...document.querySelectorAll('article :target ~ *')]
                .filter(part => part.getBoundingClientRect().top < innerHeight).map(part => part.innerText).join(' ')
            """);
    }

    private static async Task SaveScreenshotAsync(IPage page, string name)
    {
        if (Environment.GetEnvironmentVariable("HA_SCREENSHOTS") is { Length: > 0 } folder)
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"manual-{name}-{page.ViewportSize!.Width}.png") });
    }
}
