using System.Diagnostics;
using System.Net.Sockets;
using HaActors.Host.Tests.Manual;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Runs the guide's recipe for one log file for each site, with the real rsyslog and GoAccess.</summary>
[Trait("Tier", "Full")]
public sealed class LogSplitTests : SiteProxyTest
{
    private const string Guide = "docs/operations/logs.md", Rsyslog = "/usr/sbin/rsyslogd";

    private readonly SessionLog _log;
    private Process? _daemon;

    public LogSplitTests()
        : this(new SessionLog(sink: null))
    {
    }

    private LogSplitTests(SessionLog log)
        : base(log) => _log = log;

    protected override void CleanUp()
    {
        _log.Dispose();
        _daemon?.Kill();
        _daemon?.Dispose();
    }

    [Fact]
    public async Task Each_site_gets_a_file_that_goaccess_reads_and_an_invented_host_gets_none()
    {
        Assert.SkipUnless(File.Exists(Rsyslog), "needs the Debian package rsyslog");
        Needs.Program("goaccess", "goaccess");
        var socket = $"{Files.Folder}/weblog";
        var rules = Localize(ManualPages.Blocks(Guide, "rsyslog").Single());
        var config = Files.Write("rsyslog.conf", $"module(load=\"imuxsock\" sysSock.use=\"off\")\n{rules}");
        _daemon = Process.Start(Rsyslog, ["-n", "-iNONE", "-f", config]);
        Poll.Until(() => Path.Exists(socket), Timeout);
        _log.Configure(new SyslogSink(new SyslogTarget(new UnixDomainSocketEndPoint(socket), 16, "h1", "haactors")), sample: 1);
        var example = ManualPages.Blocks(Guide, "hocon").Single(block => block.Contains("/run/weblog"));
        Configure("\"*.a.test\".to = @B", Localize(example).Replace("\"10.0.0.21:8080\"", "@A"));

        foreach (var host in new[] { "invented.test", "invented.a.test", "www.example.com" })
            await GetAsync($"{host}/page", "User-Agent: A \"client\", 1.0");

        string[] expected = ["*.a.test.log", "sites-unknown.log", "www.example.com.log"];
        Poll.Until(() => expected.All(name => new FileInfo($"{Files.Folder}/sites/{name}") is { Exists: true, Length: > 0 }), Timeout);
        Assert.Equal(expected.Length, Directory.GetFiles($"{Files.Folder}/sites").Length);
        var report = $"{Files.Folder}/report.json";
        var command = Localize(ManualPages.Blocks(Guide, "sh").Single()).Replace("report.html", $"{report} --no-progress </dev/null");
        using var analyzer = Process.Start("/bin/sh", ["-c", command]);
        await analyzer.WaitForExitAsync().WaitAsync(Timeout);
        Assert.Matches("\"valid_requests\": *1,", await File.ReadAllTextAsync(report));
    }

    private string Localize(string text) => text.Replace("/run/", $"{Files.Folder}/").Replace("/var/log/", $"{Files.Folder}/");
}
