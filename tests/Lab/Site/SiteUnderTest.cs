using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Nodes h1, h2, … with VIPs, running as real processes in namespaces. Every node is a seed, in name order.</summary>
internal sealed class SiteUnderTest : IDisposable
{
    private readonly IDisposable _lab;
    private readonly LabSite _site;

    /// <param name="slowTimers">False leaves out <see cref="LabCluster.SlowTimers"/>, if timers are the subject.</param>
    public SiteUnderTest(int nodes, int addresses, bool ownClusterNetwork = false, bool ipv6 = false, bool slowTimers = true)
    {
        LabFixture.Require();
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        Programs.Find("haactors");
        _lab = LabFixture.CreateLab();
        try
        {
            _site = LabSite.Create(Programs.Folder, nodes, addresses, ownClusterNetwork, ipv6);
            if (slowTimers)
                LabSite.AppendSharedConfig(LabCluster.SlowTimers);
            InitialKernelState = KernelState();
        }
        catch
        {
            _lab.Dispose();
            throw;
        }
    }

    public LabSite Lab => _site;

    /// <summary>The rules, routes, loopback addresses and settings of every node before it starts.</summary>
    public string InitialKernelState { get; }

    public string KernelState() => _site.DumpHandoverState();

    public List<LabNode> Nodes(params string[] names) => [.. names.Select(_site.GetNode)];

    /// <summary>Waits until planned moves have left no kernel state. A failure lists the differences.</summary>
    public void AwaitKernelStateRestored() =>
        Await("every rule, route, address and setting is as before", () => KernelState() == InitialKernelState, Difference);

    /// <inheritdoc cref="LabCluster.Await"/>
    public TimeSpan Await(string description, Func<bool> condition, Func<string>? details = null) =>
        _site.Cluster.Await(description, condition, details);

    /// <summary>Starts all nodes and waits until the addresses are evenly distributed and the servers are up.</summary>
    /// <param name="wrapper">A command that launches each node.</param>
    /// <returns>The owner of the first address and one other node.</returns>
    public (LabNode From, LabNode To) StartAndPickPair(params string[] wrapper)
    {
        foreach (var node in Lab.Nodes)
            node.Start(wrapper);
        Await("one even cluster", () => LabSite.IsOneCluster([.. Lab.Nodes]) && Lab.IsBalanced([.. Lab.Nodes]));
        Await("servers are up", () => Lab.Addresses.All(address => LabSite.Fetch(address) is not null));
        // Two nodes may briefly hold an address, and the first plan may move it from a node that took it without a plan.
        string? owner = null;
        Await(
            "the addresses are where the plan puts them",
            () => (owner = Lab.ReadHolders().GetValueOrDefault(Lab.Addresses[0])) is not null && Lab.Nodes.All(SeesPlannedOwners));
        return (Lab.GetNode(owner!), Lab.Nodes.First(node => node.Name != owner));

        bool SeesPlannedOwners(LabNode node) => node.ShowTable("vip") is [var first, ..] vips
            && first["owner"] == owner && vips.All(vip => vip["ranking"].Split(' ')[0] == vip["owner"]);
    }

    /// <summary>Moves the first address with the admin command and waits until the move is complete.</summary>
    public void Move(LabNode to)
    {
        var (status, _, error) = to.Pbm("vip", "move", "-vip", "v1", "-node", to.Name);
        Assert.True(status == 0, error);
        Await($"{to.Name} holds it", () => Lab.ReadHolders().GetValueOrDefault(Lab.Addresses[0]) == to.Name);
    }

    public void Dispose()
    {
        _site.Dispose();
        _lab.Dispose();
    }

    private string Difference()
    {
        string[] before = InitialKernelState.Split('\n'), now = KernelState().Split('\n');
        return $"left: {string.Join(" | ", now.Except(before))}; missing: {string.Join(" | ", before.Except(now))}";
    }
}
