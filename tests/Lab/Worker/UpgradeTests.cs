using System.Globalization;
using System.Net;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Worker;

/// <summary><c>haactors upgrade</c> on a single node.</summary>
[StartsFirst]
public sealed class UpgradeTests
{
    private const int Upgrades = 10;
    private const string VirtualMacVip = "10.77.0.102";
    private const string SpreadVip = "10.77.0.104";
    private const string V6Vip = "fd77::103";

    [Fact]
    public async Task Ten_upgrades_lose_nothing_and_the_stop_drains_the_first_worker_and_leaves_nothing()
    {
        using var site = new UpgradeSite();
        Programs.RunIn("a", "ip", "address", "add", "fd77::11/64", "dev", "eth0", "nodad");
        Programs.RunIn("c", "ip", "address", "add", "fd77::3/64", "dev", "eth0", "nodad");
        var before = ReadKernelState();
        site.Start($$"""
            ha.node.shutdown-timeout = 2m
            ha.track.service { type = script, command = /bin/true, timeout = 30s, init-fail = true, rise = 2, interval = 500ms }
            ha.vips.web { track = [service], notify = ["/bin/sh", "-c", "echo $3 >> {{PathOf("notes")}}", "sh"], script-user = root }
            ha.vips.mac { id = 52, addresses = ["{{VirtualMacVip}}/24"], virtual-mac = true, startup-delay = 1s }
            ha.vips.all { id = 54, addresses = ["{{SpreadVip}}/24"], spread = clients }
            ha.vips.six { id = 53, addresses = ["{{V6Vip}}/64"] }
            ha.frontends.six { mode = http, bind = "[{{V6Vip}}]:83", backend = app }
            ha.frontends.nat { mode = kernel, bind = "{{Vip}}:81", backend = app }
            ha.frontends.streams { mode = http, bind = "*:82", backend = streams, timeout-client = 10m }
            ha.backends.streams { timeout-server = 10m, servers.s1.address = "10.77.0.21:8082" }
            """);
        (string Address, int Port)[] targets = [(Vip, 80), (Vip, 81), (VirtualMacVip, 80), (SpreadVip, 80), (V6Vip, 83)];
        Poll.Until(() => targets.All(target => ConnectProbe.Fetch("c", target.Address, target.Port) is not null), "every frontend serves");
        Assert.Equal(0, site.Node.Pbm("ban", "add", "192.0.2.7").Status);
        Poll.Until(() => File.ReadLines(PathOf("notes")).Contains("MASTER"), "the notify program has run");
        var notes = File.ReadAllLines(PathOf("notes"));
        using var listener = UpgradeStreams.Listen("s", "10.77.0.21:8082");
        using var streams = new UpgradeStreams("c", IPEndPoint.Parse($"{Vip}:82"), listener, Upgrades + 1);
        var forwarded = new LongConnection("c", Vip, 81);
        var probes = targets.Select(target => Probe(target.Address, target.Port)).ToList();
        var keepAlive = new UpgradeKeepAliveClient("c", IPEndPoint.Parse($"{Vip}:80"));

        for (var i = 0; i < Upgrades; i++)
        {
            var sessions = CountSessions();
            var (status, error) = UpgradeTo(Programs.Find("haactors"));
            Assert.True(status == 0, error + string.Join('\n', File.ReadLines(site.Node.Log).TakeLast(30)));
            Assert.InRange(CountSessions(), sessions, double.MaxValue);
            await streams.AdvanceAsync();
        }

        keepAlive.Stop();
        Assert.All(probes.Select(probe => probe.Stop().Requests).ToList(), requests => Assert.Equal(0, requests.Lost));
        Assert.Equal("s1", forwarded.CompleteRequest());
        Assert.Equal(notes, File.ReadAllLines(PathOf("notes")));
        Assert.Contains("192.0.2.7", site.Node.Pbm("ban", "show").Output);
        Assert.Contains("192.0.2.7", Programs.RunIn("a", "nft", "list", "table", "inet", "haactors_bans").Output);
        Assert.Matches(@"valid_lft ([0-4]|86\d{3})sec", Programs.RunIn("a", "ip", "address", "show", "to", Vip).Output);

        var stopped = Task.Run(site.Node.Stop);
        Poll.Until(() => File.ReadAllText(site.Node.Log).Contains("Frontend streams stopped accepting"), "the node drains");
        await streams.AdvanceAsync();
        streams.Dispose();
        Assert.Equal(0, await stopped);
        Poll.Until(() => !LabNetwork.ListProcesses("a").Any(), "no process is left");
        Assert.Equal(before, ReadKernelState());
    }

    private static double CountSessions()
    {
        const string metric = "haactors_frontend_sessions_total{frontend=\"www\",node=\"a\"} ";
        string? line = null;
        Poll.Until(
            () => (line = ReadMetrics().FirstOrDefault(each => each.StartsWith(metric, StringComparison.Ordinal))) is not null, metric);
        return double.Parse(line![metric.Length..], CultureInfo.InvariantCulture);

        static string[] ReadMetrics() => PageReader.Read("a", LabNode.PagesPort, "/metrics")?.Split('\n') ?? [];
    }
}
