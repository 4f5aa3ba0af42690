using System.Security.Cryptography;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Platforms;
using HaActors.Lab.Tests.Site;
using static HaActors.Lab.Tests.Handover.HandoverSite;
using static HaActors.Lab.Tests.Http3.Http3Site;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Http3;

/// <summary>Three implementations of QUIC against a node.</summary>
[Trait("Tier", "Release")]
public sealed class Http3ClientTests(ITestOutputHelper log)
{
    [Fact]
    public async Task Chromium_switches_by_alt_svc_and_falls_back_when_udp_is_blocked()
    {
        BrowserSession.Require();
        using var site = new Http3Site(log, "a");
        site.Start();
        // Chromium accepts a private certificate over QUIC only for a host in the last switch. Its port 1 leaves port 443 to Alt-Svc.
        await using var browser = await BrowserSession.StartAsync(
            "c", new() { BaseURL = "https://lab.test" }, "--no-proxy-server", $"--host-resolver-rules=MAP lab.test {V4}, MAP * ~NOTFOUND",
            $"--ignore-certificate-errors-spki-list={site.KeyHash}", "--enable-quic", "--origin-to-force-quic-on=lab.test:1");
        Assert.Equal("h2 end", await DescribePageAsync());

        for (var reloads = 0; reloads < 30 && await DescribePageAsync() != "h3 end"; reloads++)
            await browser.Page.ReloadAsync();
        Assert.Equal("h3 end", await DescribePageAsync());

        DropOnSwitch("meta l4proto udp");
        await browser.Page.ReloadAsync();
        Assert.Equal("h2 end", await DescribePageAsync());

        Task<string> DescribePageAsync() => browser.Page.EvaluateAsync<string>(
            "performance.getEntriesByType('navigation')[0].nextHopProtocol + ' ' + document.body.innerText");
    }

    [Fact]
    public void Two_clients_upload_and_download_with_5_percent_loss_until_they_are_banned()
    {
        var python = Path.Combine(Platform.Artifacts, "aioquic", "bin", "python");
        Assert.SkipUnless(File.Exists(python), "needs aioquic: ./ha test release installs it");
        using var site = new Http3Site(log, "a");
        site.Start();
        var body = RandomNumberGenerator.GetBytes(2 << 20);
        File.WriteAllBytes(PathOf("body"), body);
        DropOnSwitch("meta l4proto udp numgen random mod 100 < 5");

        foreach (var (i, address) in new[] { V4, V6 }.Index())
        {
            using var client = Downloads.Request(address, $"ngtcp2-{i}", "--quiet", "--http-method=POST", $"--data={PathOf("body")}");
            Run("c", python, "-B", Script("post.py"), address, PathOf("body"), PathOf($"aioquic-{i}"));
            Await("gtlsclient ends", () => client.HasExited);
            Assert.Equal(body, File.ReadAllBytes(PathOf($"ngtcp2-{i}")));
            Assert.Equal(body, File.ReadAllBytes(PathOf($"aioquic-{i}")));
        }

        Command(site.Nodes[0], "ban", "add", "-network", "10.77.0.1", "-time", "1h");
        Await("the kernel has the ban", () => ListBans().Contains("10.77.0.1", StringComparison.Ordinal));
        using var banned = Downloads.Request(V4, "banned", "--quiet");
        Await("the kernel drops the handshake", () => ListBans().Split('\n').Any(
            rule => rule.Contains("udp dport", StringComparison.Ordinal) && !rule.Contains("packets 0", StringComparison.Ordinal)));

        static string ListBans() => Programs.RunIn("a", "nft", "list table inet haactors_bans").Output;
    }

    private static void DropOnSwitch(string match) => LabNetwork.RunSwitchNft($$"""
        add table bridge loss
        add chain bridge loss frames { type filter hook forward priority 0; }
        add rule bridge loss frames {{match}} drop
        """);
}
