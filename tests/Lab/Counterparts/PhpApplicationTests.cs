using System.Diagnostics;
using System.Security.Cryptography;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Manual;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using Microsoft.Playwright;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Uses Debian's WordPress and Roundcube in Chromium. Two nodes serve them with the recipe from the manual.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class PhpApplicationTests
{
    private const string Blog = "blog.example.com", Mail = "webmail.example.com", Vip = "10.77.0.101";

    [Fact]
    public async Task User_logs_in_uploads_and_follows_a_pretty_url_through_a_restart_of_fpm_and_a_move()
    {
        BrowserSession.Require();
        Assert.SkipUnless(
            Directory.Exists("/usr/share/wordpress") && Directory.Exists("/usr/share/roundcube"),
            "needs WordPress and Roundcube: ./ha test counterparts installs them");
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster, ("client", "10.77.0.1/24"), ("apps", "10.77.0.21/24"));
        using var ca = new TestCa();
        var folder = Directory.CreateDirectory(PathOf("php")).FullName;
        using var fpm = StartApplications(folder);
        StartNodes(cluster, folder, ca);
        await using var browser = await BrowserSession.StartAsync(
            "client", new() { BaseURL = $"https://{Blog}", IgnoreHTTPSErrors = true },
            $"--host-resolver-rules=MAP *.example.com {Vip}, MAP * ~NOTFOUND", "--no-proxy-server");
        var blog = browser.Page;
        var mail = await blog.Context.NewPageAsync();
        await LogInAsync(blog, mail);
        await UseBothAsync(blog, mail, "first.txt");

        Shell.Run("sh", "-c", $"kill -QUIT {fpm.Id}");
        await fpm.WaitForExitAsync().WaitAsync(LabFixture.ResponseTimeout);
        var held = blog.ReloadAsync();
        StartApplications(folder).Dispose();
        Assert.Equal(200, (await held)!.Status);

        var next = cluster.Nodes.First(node => !HasVip(node));
        Await("^up up$", () => Column(next, "lb", "state"));
        Assert.Equal(0, next.Pbm("vip", "move", "-vip", "web", "-node", next.Name).Status);
        cluster.Await("the VIP has moved", () => cluster.Nodes.All(node => HasVip(node) == (node == next)));
        await UseBothAsync(blog, mail, "second.txt");

        // This file fails when it is requested directly.
        Assert.Equal(500, await blog.EvaluateAsync<int>("fetch('/wp-settings.php').then(reply => reply.status)"));
        Await("Undefined constant", () => next.Pbm("lb", "errors").Output);
    }

    private static bool HasVip(LabNode node) => LabSite.InterfaceAddresses(node).Contains(Vip);

    /// <summary>Returns the process of PHP-FPM.</summary>
    private static Process StartApplications(string folder)
    {
        var script = Path.Combine(HowToPage.Repository, "tests/Lab/Counterparts/php-applications.sh");
        var process = Shell.Start(
            Write("php.log", ""), "ip", ["netns", "exec", LabNetwork.NamespaceOf("apps"), "unshare", "--mount", "sh", script, folder]);
        Await("ready to handle connections", () => LogOf("php"), () => Assert.False(process.HasExited, LogOf("php")));
        return process;
    }

    private static void StartNodes(LabCluster cluster, string folder, TestCa ca)
    {
        var recipe = HowToPage.All.Single(page => page.Name == "recipes").Section("Debian's PHP applications").Configuration;
        var issued = ca.Issue("*.example.com");
        cluster.CreateKey();
        cluster.Start($$"""
            ha.cluster.seeds = {{cluster.Seeds}}
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.site-defaults { certificate = "{{issued.Certificate}}", key = "{{issued.Key}}" }
            {{recipe.Replace("/run/php", folder).Replace("/var/lib/wordpress", folder)}}
            """);
        cluster.Await("one cluster", () => LabSite.IsOneCluster([.. cluster.Nodes]));
        cluster.Await("the servers are up", () => cluster.Nodes.All(node => Column(node, "lb", "state") == "up up"));
        cluster.Await("one node has the VIP", () => cluster.Nodes.Count(HasVip) == 1);
    }

    private static async Task LogInAsync(IPage blog, IPage mail)
    {
        await blog.GotoAsync("/wp-admin/media-new.php");
        // The page moves the focus after a delay.
        await blog.WaitForSelectorAsync("#user_login:focus");
        await blog.FillAsync("#user_login", "ann");
        await blog.FillAsync("#user_pass", "secret");
        await blog.ClickAsync("#wp-submit");
        await blog.WaitForSelectorAsync("#wpadminbar");

        await mail.GotoAsync($"https://{Mail}/");
        await mail.FillAsync("#rcmloginuser", "ann");
        await mail.FillAsync("#rcmloginpwd", "secret");
        await mail.ClickAsync("#rcmloginsubmit");
        await mail.WaitForSelectorAsync("#mailboxlist");
    }

    private static async Task UseBothAsync(IPage blog, IPage mail, string name)
    {
        const string download = "url => fetch(url).then(reply => reply.text())";
        var text = RandomNumberGenerator.GetHexString(1_000_000);
        var file = Write(name, text);

        await blog.GotoAsync("/wp-admin/media-new.php");
        await blog.SetInputFilesAsync(".moxie-shim input[type=file]", file);
        await blog.WaitForSelectorAsync("a.edit-attachment");
        Assert.Equal(text, await blog.EvaluateAsync<string>(download, $"/wp-content/uploads/{name}"));
        await blog.GotoAsync("/");
        await blog.GetByRole(AriaRole.Link, new() { Name = "Hello world!" }).First.ClickAsync();
        await blog.WaitForSelectorAsync("body.single-post.logged-in");
        Assert.Equal($"https://{Blog}/hello-world/", blog.Url);

        await mail.GotoAsync($"https://{Mail}/?_task=mail&_action=compose");
        await mail.SetInputFilesAsync("#uploadformInput", file);
        var id = await mail.GetAttributeAsync("#attachment-list li[id^=rcmfile]", "id");
        Assert.Equal(text, await mail.EvaluateAsync<string>(download, $"{mail.Url}&_action=display-attachment&_download=1&_file={id}"));
    }
}
