using HaActors.Lab.Tests.Manual;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using Microsoft.Playwright;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Downloads files in Chromium, from the guides' sites for Debian's Rails and for a mirror.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class DownloadRecipeTests
{
    private const string Puma = "/usr/bin/puma";

    [Fact]
    public async Task Rails_has_its_assets_and_the_node_sends_its_files()
    {
        BrowserSession.Require();
        Assert.SkipUnless(File.Exists(Puma), "needs Rails and Puma: ./ha test counterparts installs them");
        using var site = new CounterpartSite();
        var folder = StartShop(site);
        await using var browser = await OpenAsync(site, "shop");
        var page = browser.Page;

        Assert.Equal("rgb(1, 2, 3)", await page.EvaluateAsync<string>("getComputedStyle(document.body).color"));
        var download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync("a"));
        Assert.Equal(("50% off.pdf", "invoice"), (download.SuggestedFilename, await File.ReadAllTextAsync(await download.PathAsync())));
        // Rails itself would ignore the range.
        Assert.Equal("voice", Curl("shop", "/attachment/50%25%20off.pdf", "--range", "2-"));

        await page.GotoAsync("/inline/song.wav");
        await Poll.UntilAsync(() => page.EvaluateAsync<bool>("document.querySelector('video')?.duration == 1"), "the audio file loads");
        await page.GotoAsync("/inline/upload.html");
        Assert.Equal("unchanged", await page.TitleAsync());

        Assert.Equal("502", Curl("shop", "/unmapped", "-o/dev/null", "-w%{http_code}"));
        Await($"X-Accel-Redirect names {folder}/shop/config.ru, which is outside", () => site.Node.Pbm("lb", "errors").Output);
    }

    [Fact]
    public async Task Last_entry_of_a_large_listing_can_be_opened()
    {
        BrowserSession.Require();
        using var site = new CounterpartSite();
        var folder = Directory.CreateDirectory(PathOf("mirror")).FullName;
        for (var i = 0; i < 5000; i++)
            Write($"mirror/package {i:D4}.txt", $"content {i}");
        var example = HowToPage.All.Single(page => page.Name == "mirrors").Configuration.Replace("/srv/mirror", folder);
        Programs.Start($"ha.site-defaults.https = off\n{example.Replace("https-redirect = off", "")}", site.Node);
        Await("5,000 entries", () => Curl("mirror", "/"));
        await using var browser = await OpenAsync(site, "mirror");
        await browser.SaveScreenshotsAsync("large-listing");

        await browser.Page.ClickAsync("a[href='package%204999.txt']");

        await browser.WaitForTextAsync("body", "content 4999");
    }

    private static Task<BrowserSession> OpenAsync(CounterpartSite site, string name) => BrowserSession.StartAsync(
        site.Node.Name, new BrowserNewContextOptions { BaseURL = $"http://{name}.example.com" },
        $"--host-resolver-rules=MAP *.example.com {Address}", "--no-proxy-server");

    private static string Curl(string name, string target, params string[] options) => Run(
        ["curl", "-sS", "--max-time", "60", "--noproxy", "*", "--connect-to", $"::{Address}:", .. options, $"{name}.example.com{target}"]);

    private static string StartShop(CounterpartSite site)
    {
        var guide = HowToPage.All.Single(page => page.Name == "protected-downloads");
        var folder = Directory.CreateDirectory(PathOf("srv")).FullName;
        Directory.CreateDirectory($"{folder}/shop/public/assets");
        Directory.CreateDirectory($"{folder}/files");
        Write("srv/shop/public/assets/app.css", "body { color: rgb(1, 2, 3) }");
        Write("srv/files/50% off.pdf", "invoice");
        Write("srv/files/upload.html", "<title>unchanged</title><script>document.title = 'changed'</script>");
        // One second of 8,000 samples with 8 bits.
        var head = Convert.FromHexString("52494646641F000057415645666D74201000000001000100401F0000401F00000100080064617461401F0000");
        File.WriteAllBytes($"{folder}/files/song.wav", [.. head, .. new byte[8000]]);
        var application = Write("srv/shop/config.ru", $$"""
            require "logger"
            require "rails"
            require "action_controller/railtie"
            class Shop < Rails::Application
              config.root = __dir__
              config.eager_load = false
              config.secret_key_base = "x" * 64
              config.logger = Logger.new($stdout)
              {{guide.Blocks("ruby").Single()}}
            end
            Shop.initialize!
            Mime::Type.register "audio/wav", :wav
            class FilesController < ActionController::Base
              def index = render(inline: "<%= stylesheet_link_tag '/assets/app.css' %><a href='/attachment/50%25%20off.pdf'>Invoice</a>")
              def show = send_file("{{folder}}/files/#{params[:name]}", disposition: params[:disposition])
              def unmapped = send_file("{{folder}}/shop/config.ru")
            end
            Shop.routes.draw do
              root "files#index"
              get "unmapped", to: "files#unmapped"
              get ":disposition/:name", to: "files#show", constraints: { name: /[^\/]+/ }
            end
            run Shop
            """);
        using var puma = Start("puma", Puma, "--environment", "production", "--bind", $"tcp://{Address}:8080", application);
        Await("Listening on", () => LogOf("puma"), () => Assert.False(puma.HasExited, LogOf("puma")));
        var examples = string.Concat(guide.Blocks("hocon")).Replace("/srv", folder).Replace("10.0.0.21", Address);
        Programs.Start($"ha.site-defaults.https = off\n{examples}", site.Node);
        Await("Invoice", () => Curl("shop", "/"));
        return folder;
    }
}
