using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Network;

namespace HaActors.Bench.Visitors;

/// <summary>Chromium on the visitor's host, with a new profile for each visit.</summary>
internal static class Browser
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Returns the times that the page reports, in milliseconds.</summary>
    public static Dictionary<string, double> Visit(int port, string page, bool usesHttp3)
    {
        // The URL is the same for all proxies, because WordPress writes it into its pages.
        var url = $"https://{ShopSite.Name}/{page}";
        var profile = Directory.CreateDirectory(ShopSite.PathOf($"profile-{Guid.NewGuid()}")).FullName;
        // The delay keeps the browser's start out of the measurement.
        File.WriteAllText($"{profile}/start.html", $"<meta http-equiv=refresh content='2;url={url}'>");
        File.WriteAllText(ShopSite.Reports, "");
        using var browser = Shell.Start(
            ShopSite.PathOf("chromium.log"), "ip", "netns", "exec", LabNetwork.NamespaceOf(ShopSite.VisitorHost), "env", $"HOME={profile}",
            "chromium", "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--no-proxy-server", "--remote-debugging-port=0",
            "--disable-background-networking", "--disable-component-update", $"--user-data-dir={profile}",
            $"--host-resolver-rules=MAP {ShopSite.Name} {ShopSite.Address}:{port}, MAP * ~NOTFOUND",
            $"--ignore-certificate-errors-spki-list={HashPublicKey()}",
            usesHttp3 ? $"--origin-to-force-quic-on={ShopSite.Name}:443" : "--disable-quic", $"file://{profile}/start.html");
        try
        {
            var values = AwaitReport(url).Split('&').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
            values.Remove("protocol", out var protocol);
            if (protocol != (usesHttp3 ? "h3" : "h2"))
                throw new BenchException($"{url} was loaded with the wrong protocol: {protocol}");
            return values.ToDictionary(pair => pair.Key, pair => double.Parse(pair.Value, CultureInfo.InvariantCulture));
        }
        finally
        {
            browser.Kill(entireProcessTree: true);
            browser.WaitForExit();
            // This may fail while a child of the browser is still ending. The lab then removes the rest.
            Shell.Try("rm", "-rf", profile);
        }
    }

    private static string AwaitReport(string url)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Timeout; Thread.Sleep(100))
        {
            if (File.ReadAllLines(ShopSite.Reports) is [var report, ..])
                return report;
        }

        throw new BenchException($"{url} sent no report within {Timeout.TotalSeconds} s");
    }

    private static string HashPublicKey()
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(ShopSite.Certificate));
        return Convert.ToBase64String(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
    }
}
