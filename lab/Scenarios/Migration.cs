using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Migrates a pair of routers that share an address to HaActors, one machine at a time, and then migrates back, following
/// docs/migrate/switch-over.md.
/// Covers keepalived with both VRRP versions, and ucarp.
/// </summary>
internal static class Migration
{
    public const int Nodes = 2;
    public const int Addresses = 1;

    // The allowed outage when keepalived or ucarp takes over. The new owner first advertises, then the previous owner yields, and only then
    // does the new owner add the address. ucarp removes the address with a script.
    private static readonly TimeSpan MaxHandoverGap = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxScriptDelay = TimeSpan.FromSeconds(1);

    // The allowed outage after an address is released. It covers the second node's Skew_Time at an advert interval of 1 s.
    private static readonly TimeSpan MaxReleaseGap = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly LegacyRouter Vrrp2 =
        new("keepalived, version 2", "protocol = vrrp2, advert-interval = 1s", MaxHandoverGap, CreateKeepalivedStarter(2));
    private static readonly LegacyRouter Vrrp3 =
        new("keepalived, version 3", "protocol = vrrp3, advert-interval = 1s", MaxHandoverGap, CreateKeepalivedStarter(3));
    private static readonly LegacyRouter Carp =
        new("ucarp", "protocol = carp, advert-interval = 1s, password = lab", MaxScriptDelay, StartUcarp);
    private static readonly LegacyRouter Defaults = Vrrp3 with { Settings = "protocol = vrrp3" };

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        reporter.Check(LabKeepalived.IsInstalled && LabUcarp.IsInstalled, "keepalived and ucarp are installed");
        MigrateToHaActors(reporter, site, Vrrp2);
        ChangeProtocol(reporter, site, Defaults, isCompatible: true);
        ChangeProtocol(reporter, site, Vrrp3, isCompatible: true);
        MigrateBack(reporter, site, Vrrp3);
        MigrateToHaActors(reporter, site, Vrrp3);
        ChangeProtocol(reporter, site, Vrrp2, isCompatible: true);
        MigrateBack(reporter, site, Vrrp2);
        MigrateToHaActors(reporter, site, Carp);
        ChangeProtocol(reporter, site, Defaults, isCompatible: false);
        ChangeProtocol(reporter, site, Carp, isCompatible: false);
        MigrateBack(reporter, site, Carp);
    }

    private static void MigrateToHaActors(ScenarioReporter reporter, LabSite site, LegacyRouter legacy)
    {
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        reporter.Step($"{legacy.Name} on both machines");
        site.Configure(legacy.Lines);
        using var owner = legacy.Start(site, first, true);
        reporter.Require(WaitTimeout, $"{first.Name} has the address", () => HoldsVip(site, first));
        using var backup = legacy.Start(site, second, false);
        Thread.Sleep(TimeSpan.FromSeconds(1));

        reporter.Step($"{second.Name}, the backup, becomes a node and takes the address");
        RunAndCheckGap(reporter, site, legacy, TimeSpan.Zero, () =>
        {
            backup.Dispose();
            second.Start();
            reporter.Require(WaitTimeout, $"{second.Name} has the address", () => HoldsVip(site, second));
        });

        reporter.Step($"{second.Name} is drained: {first.Name} has the address back");
        RunAndCheckGap(reporter, site, legacy, MaxHandoverGap, () =>
        {
            RunNodeCommand(reporter, second, "drain");
            reporter.Require(WaitTimeout, $"{first.Name} has the address", () => HoldsVip(site, first));
        });
        reporter.Await(
            WaitTimeout, "vip show names it as the owner", () => second.ShowTable("vip") is [var row] && row["owner"] == first.Address);
        reporter.Log(string.Join("; ", second.ShowTable("vip").Select(row => $"owner {row["owner"]}, {row["cause"]}")));
        RunAndCheckGap(reporter, site, legacy, TimeSpan.Zero, () =>
        {
            RunNodeCommand(reporter, second, "undrain");
            reporter.Require(WaitTimeout, $"{second.Name} owns the address again", () => HoldsVip(site, second));
        });

        reporter.Step($"{first.Name} becomes a node, too");
        RunAndCheckGap(reporter, site, legacy, TimeSpan.Zero, () =>
        {
            owner.Dispose();
            first.Start();
            reporter.Require(WaitTimeout, "one cluster", () => LabSite.IsOneCluster(site.Nodes));
        });
    }

    private static void MigrateBack(ScenarioReporter reporter, LabSite site, LegacyRouter legacy)
    {
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        reporter.Step($"{first.Name} goes back to {legacy.Name}");
        IDisposable? backup = null;
        RunAndCheckGap(reporter, site, legacy, TimeSpan.Zero, () =>
        {
            reporter.Check(first.Stop() == 0, $"{first.Name} ended with exit status 0");
            backup = legacy.Start(site, first, true);
            Thread.Sleep(TimeSpan.FromSeconds(5));
        });
        using var owner = backup!;
        reporter.Check(HoldsVip(site, second), $"{second.Name} has the address");

        reporter.Step($"{second.Name} is drained, stopped and rolled back too");
        RunAndCheckGap(reporter, site, legacy, MaxHandoverGap, () =>
        {
            RunNodeCommand(reporter, second, "drain");
            reporter.Require(WaitTimeout, $"{first.Name} has the address", () => HoldsVip(site, first));
            reporter.Check(second.Stop() == 0, $"{second.Name} ended with exit status 0");
        });
        using var other = legacy.Start(site, second, false);
        RunAndCheckGap(reporter, site, legacy, TimeSpan.Zero, () => Thread.Sleep(TimeSpan.FromSeconds(5)));
    }

    /// <summary>Changes the protocol node by node.</summary>
    /// <param name="isCompatible">True if nodes on the old protocol accept adverts of the new one, so that they can hand over.</param>
    private static void ChangeProtocol(ScenarioReporter reporter, LabSite site, LegacyRouter legacy, bool isCompatible)
    {
        reporter.Step($"The nodes change to {legacy.Settings}, one after the other");
        RunAndCheckGap(reporter, site, legacy, isCompatible ? TimeSpan.Zero : MaxReleaseGap, () =>
        {
            foreach (var node in site.Nodes)
            {
                if (isCompatible)
                {
                    RunNodeCommand(reporter, node, "drain");
                    reporter.Require(WaitTimeout, $"{node.Name} has no address", () => site.VipsOn(node).Count == 0);
                }

                LabSite.Configure(legacy.Lines, node);
                var (status, output, error) = node.Pbm("config", "reload");
                reporter.Check(status == 0, $"{node.Name} has switched protocol{(status == 0 ? "" : $": {output.Trim()} {error.Trim()}")}");
                if (isCompatible)
                    RunNodeCommand(reporter, node, "undrain");
                Thread.Sleep(TimeSpan.FromSeconds(5));
            }
        });
        reporter.Await(WaitTimeout, "the address has one owner", () => site.ReadHolders().Count == 1);
    }

    private static bool HoldsVip(LabSite site, LabNode node) => site.ReadHolders().GetValueOrDefault(site.Addresses[0]) == node.Name;

    private static Func<LabSite, LabNode, bool, IDisposable> CreateKeepalivedStarter(int version) =>
        (site, node, isFirst) => LabKeepalived.Start(
            node.Name,
            version,
            $"virtual_router_id 51\npriority {(isFirst ? 150 : 100)}\nadvert_int 1\nvirtual_ipaddress {{\n{site.Addresses[0]}/24\n}}");

    private static LabRouter StartUcarp(LabSite site, LabNode node, bool isFirst) =>
        LabUcarp.Start(node.Name, node.Address, site.Addresses[0], "--vhid=51", "--pass=lab", $"--advskew={(isFirst ? 50 : 100)}");

    private static void RunAndCheckGap(ScenarioReporter reporter, LabSite site, LegacyRouter legacy, TimeSpan maxGap, Action action)
    {
        var arp = ArpConflictProbe.Start(LabSite.Watcher, "10.77.0.2", site.Addresses);
        var pings = LabSite.StartPing(site.Addresses);
        Thread.Sleep(TimeSpan.FromMilliseconds(300));
        action();
        Thread.Sleep(TimeSpan.FromMilliseconds(700));
        var (gap, both) = (pings.Stop()[0], arp.Stop().Longest);
        reporter.Check(!gap.IsOngoing && (gap.Lost == 0 || maxGap > TimeSpan.Zero), $"{gap.Lost} of {gap.Sent} pings were lost");
        reporter.CheckDuration(gap.Longest, maxGap, "longest ping gap");
        reporter.CheckDuration(both, legacy.MaxYieldDelay, "two machines answered for the address");
    }

    private static void RunNodeCommand(ScenarioReporter reporter, LabNode node, string command)
    {
        var (status, output, error) = node.Pbm("node", command, "-node", node.Name);
        reporter.Check(status == 0, $"node {command}{(status == 0 ? "" : $": {output.Trim()} {error.Trim()}")}");
    }

    /// <summary>The router that manages the address before HaActors does.</summary>
    /// <param name="Settings">The VIP settings needed to interoperate with it.</param>
    /// <param name="MaxYieldDelay">How long it may keep replying for an address that a node has taken.</param>
    /// <param name="Start">Starts it on a machine. The flag is true for the machine that should own the address.</param>
    private sealed record LegacyRouter(
        string Name, string Settings, TimeSpan MaxYieldDelay, Func<LabSite, LabNode, bool, IDisposable> Start)
    {
        public string Lines => $"ha.vip-defaults {{ {Settings} }}";
    }
}
