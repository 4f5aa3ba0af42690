using HaActors.Lab.Network;
using Microsoft.Playwright;

namespace HaActors.Lab.Tests.Site;

/// <summary>Debian's Chromium running on a lab host, with one open page.</summary>
internal sealed class BrowserSession : IAsyncDisposable
{
    private const string Chromium = "/usr/bin/chromium";

    /// <summary>The timeout for cluster changes to appear. It is long because the machine may be busy.</summary>
    private const float TimeoutMs = 120_000;

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;

    private BrowserSession(IPlaywright playwright, IBrowser browser, IPage page) =>
        (_playwright, _browser, Page) = (playwright, browser, page);

    public IPage Page { get; }

    /// <summary>Skips the calling test with a reason if no browser is installed.</summary>
    public static void Require() => Assert.SkipUnless(File.Exists(Chromium), "needs a browser: Debian package chromium");

    /// <summary>Opens a node's live page from that node's host.</summary>
    /// <param name="login">USER:PASSWORD.</param>
    public static Task<BrowserSession> StartAsync(LabNode node, string login) => StartAsync(node.Name, new()
    {
        BaseURL = "http://127.0.0.1:9000",
        HttpCredentials = new() { Username = login.Split(':')[0], Password = login.Split(':')[1] },
        ViewportSize = new() { Width = 1400, Height = 900 },
    });

    /// <param name="options">Must include the base URL of the site. Its root page is opened.</param>
    /// <param name="switches">For Chromium's command line.</param>
    public static async Task<BrowserSession> StartAsync(string host, BrowserNewContextOptions options, params string[] switches)
    {
        var program = Path.Combine(LabNetwork.StateFolder, "browser.sh");
        await File.WriteAllTextAsync(program, $"#!/bin/sh\nexec ip netns exec {LabNetwork.NamespaceOf(host)} {Chromium} \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var playwright = await Playwright.CreateAsync();
        // Chromium's sandbox does not work as root.
        var browser = await playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = program, Args = switches, ChromiumSandbox = false, Timeout = TimeoutMs });
        var context = await browser.NewContextAsync(options);
        context.SetDefaultTimeout(TimeoutMs);
        var page = await context.NewPageAsync();
        await page.GotoAsync("/");
        return new BrowserSession(playwright, browser, page);
    }

    /// <summary>Opens the details of an address, node or server.</summary>
    /// <param name="kind">vip, node or server.</param>
    public Task OpenAsync(string kind, string name) =>
        Page.Locator($".subject[data-kind={kind}][data-name='{name}']:visible").First.ClickAsync();

    public Task ClickButtonAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    /// <summary>Waits until an element that matches the selector contains the text.</summary>
    public async Task WaitForTextAsync(string selector, string text)
    {
        try
        {
            await Page.Locator(selector).Filter(new() { HasText = text }).First.WaitForAsync();
        }
        catch (TimeoutException)
        {
            Assert.Fail($"{selector} never contained \"{text}\". The page shows:\n{await Page.InnerTextAsync("body")}");
        }
    }

    /// <summary>Waits until no element that matches the selector contains the text.</summary>
    public Task WaitForAbsenceAsync(string selector, string text) =>
        Page.Locator(selector).Filter(new() { HasText = text }).First.WaitForAsync(new() { State = WaitForSelectorState.Hidden });

    /// <summary>Saves desktop and phone screenshots of the page if HA_SCREENSHOTS names a folder.</summary>
    public async Task SaveScreenshotsAsync(string name = "live-page")
    {
        if (Environment.GetEnvironmentVariable("HA_SCREENSHOTS") is not { Length: > 0 } folder)
            return;
        foreach (var (width, height) in new[] { (1400, 860), (400, 860) })
        {
            await Page.SetViewportSizeAsync(width, height);
            await Page.EvaluateAsync("scrollTo(0, 0)");
            await Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{width}.png") });
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.CloseAsync();
        _playwright.Dispose();
    }
}
