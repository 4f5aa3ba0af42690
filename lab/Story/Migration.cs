using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Story;

/// <summary>
/// A pair of routers that share an address is replaced machine by machine, and comes back the same way, as docs/moving.md has it: keepalived with either
/// version of VRRP, and ucarp.
/// </summary>
internal static class Migration
{
    public const int Nodes = 2;
    public const int Addresses = 1;

    // What a takeover by the others costs: they advert, the former owner yields, and only then they add the address. ucarp takes it off by a script.
    private static readonly TimeSpan Handover = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Script = TimeSpan.FromSeconds(1);

    // Of a released address: Skew_Time of the second node, by an interval of 1 s.
    private static readonly TimeSpan Release = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private static readonly Former Vrrp2 = new("keepalived, version 2", "protocol = vrrp2, advert-interval = 1s", Handover, Keepalived(2));
    private static readonly Former Vrrp3 = new("keepalived, version 3", "protocol = vrrp3, advert-interval = 1s", Handover, Keepalived(3));
    private static readonly Former Carp = new("ucarp", "protocol = carp, advert-interval = 1s, password = lab", Script, Ucarp);
    private static readonly Former Defaults = Vrrp3 with { Settings = "protocol = vrrp3" };

    public static void Tell(StoryTeller story, LabSite site)
    {
        story.Check(LabKeepalived.IsInstalled && LabUcarp.IsInstalled, "keepalived and ucarp are installed");
        There(story, site, Vrrp2);
        Change(story, site, Defaults, isHeard: true);
        Change(story, site, Vrrp3, isHeard: true);
        Back(story, site, Vrrp3);
        There(story, site, Vrrp3);
        Change(story, site, Vrrp2, isHeard: true);
        Back(story, site, Vrrp2);
        There(story, site, Carp);
        Change(story, site, Defaults, isHeard: false);
        Change(story, site, Carp, isHeard: false);
        Back(story, site, Carp);
    }

    private static void There(StoryTeller story, LabSite site, Former former)
    {
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        story.Step($"{former.Name} on both machines");
        site.Configure(former.Lines);
        using var owner = former.Start(site, first, true);
        story.Require(Limit, $"{first.Name} has the address", () => Holds(site, first));
        using var backup = former.Start(site, second, false);
        Thread.Sleep(TimeSpan.FromSeconds(1));

        story.Step($"{second.Name}, the backup, becomes a node and takes the address");
        Watch(story, site, former, TimeSpan.Zero, () =>
        {
            backup.Dispose();
            second.Start();
            story.Require(Limit, $"{second.Name} has the address", () => Holds(site, second));
        });

        story.Step($"{second.Name} is drained: {first.Name} has the address back");
        Watch(story, site, former, Handover, () =>
        {
            Order(story, second, "drain");
            story.Require(Limit, $"{first.Name} has the address", () => Holds(site, first));
        });
        story.Await(Limit, "vip show names it as the owner", () => second.Show("vip") is [var row] && row["owner"] == first.Address);
        story.Say(string.Join("; ", second.Show("vip").Select(row => $"owner {row["owner"]}, {row["cause"]}")));
        Watch(story, site, former, TimeSpan.Zero, () =>
        {
            Order(story, second, "undrain");
            story.Require(Limit, $"{second.Name} has it again", () => Holds(site, second));
        });

        story.Step($"{first.Name} becomes a node, too");
        Watch(story, site, former, TimeSpan.Zero, () =>
        {
            owner.Dispose();
            first.Start();
            story.Require(Limit, "one cluster", () => LabSite.IsOneCluster(site.Nodes));
        });
    }

    private static void Back(StoryTeller story, LabSite site, Former former)
    {
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        story.Step($"{first.Name} goes back to {former.Name}");
        IDisposable? backup = null;
        Watch(story, site, former, TimeSpan.Zero, () =>
        {
            story.Check(first.Stop() == 0, $"{first.Name} ended with exit status 0");
            backup = former.Start(site, first, true);
            Thread.Sleep(TimeSpan.FromSeconds(5));
        });
        using var owner = backup!;
        story.Check(Holds(site, second), $"{second.Name} has the address");

        story.Step($"{second.Name} is drained and stopped, and goes back, too");
        Watch(story, site, former, Handover, () =>
        {
            Order(story, second, "drain");
            story.Require(Limit, $"{first.Name} has the address", () => Holds(site, first));
            story.Check(second.Stop() == 0, $"{second.Name} ended with exit status 0");
        });
        using var other = former.Start(site, second, false);
        Watch(story, site, former, TimeSpan.Zero, () => Thread.Sleep(TimeSpan.FromSeconds(5)));
    }

    /// <summary>Another protocol, node by node.</summary>
    /// <param name="isHeard">Nodes with the former protocol hear those with the new one, so that they can hand over.</param>
    private static void Change(StoryTeller story, LabSite site, Former former, bool isHeard)
    {
        story.Step($"The nodes change to {former.Settings}, one after the other");
        Watch(story, site, former, isHeard ? TimeSpan.Zero : Release, () =>
        {
            foreach (var node in site.Nodes)
            {
                if (isHeard)
                {
                    Order(story, node, "drain");
                    story.Require(Limit, $"{node.Name} has no address", () => site.Held(node).Count == 0);
                }

                LabSite.Configure(former.Lines, node);
                var (status, output, error) = node.Pbm("config", "reload");
                story.Check(status == 0, $"{node.Name} has changed{(status == 0 ? "" : $": {output.Trim()} {error.Trim()}")}");
                if (isHeard)
                    Order(story, node, "undrain");
                Thread.Sleep(TimeSpan.FromSeconds(5));
            }
        });
        story.Await(Limit, "the address has one owner", () => site.Holders().Count == 1);
    }

    private static bool Holds(LabSite site, LabNode node) => site.Holders().GetValueOrDefault(site.Addresses[0]) == node.Name;

    private static Func<LabSite, LabNode, bool, IDisposable> Keepalived(int version) => (site, node, isFirst) => LabKeepalived.Start(
        node.Name, version, $"virtual_router_id 51\npriority {(isFirst ? 150 : 100)}\nadvert_int 1\nvirtual_ipaddress {{\n{site.Addresses[0]}/24\n}}");

    private static LabRouter Ucarp(LabSite site, LabNode node, bool isFirst) =>
        LabUcarp.Start(node.Name, node.Address, site.Addresses[0], "--vhid=51", "--pass=lab", $"--advskew={(isFirst ? 50 : 100)}");

    private static void Watch(StoryTeller story, LabSite site, Former former, TimeSpan longest, Action happening)
    {
        var arp = ArpWatch.Start(LabSite.Watcher, "10.77.0.2", site.Addresses);
        var pings = LabSite.Ping(site.Addresses);
        Thread.Sleep(TimeSpan.FromMilliseconds(300));
        happening();
        Thread.Sleep(TimeSpan.FromMilliseconds(700));
        var (gap, both) = (pings.Stop()[0], arp.Stop().Longest);
        story.Check(gap.Longest <= longest, $"{gap.Lost} of {gap.Sent} pings were lost, for {gap.Longest.TotalMilliseconds:0} ms");
        story.Check(both <= former.Yields, $"two machines answered for the address for {both.TotalMilliseconds:0} ms at most");
    }

    private static void Order(StoryTeller story, LabNode node, string order)
    {
        var (status, output, error) = node.Pbm("node", order, "-node", node.Name);
        story.Check(status == 0, $"node {order}{(status == 0 ? "" : $": {output.Trim()} {error.Trim()}")}");
    }

    /// <summary>What shares the address before HaActors does.</summary>
    /// <param name="Settings">Of the VIP, to speak with it.</param>
    /// <param name="Yields">How long it may go on answering for an address that a node has taken.</param>
    /// <param name="Start">On a machine; true: on the one that is to own the address.</param>
    private sealed record Former(string Name, string Settings, TimeSpan Yields, Func<LabSite, LabNode, bool, IDisposable> Start)
    {
        public string Lines => $"ha.vip-defaults {{ {Settings} }}";
    }
}
