using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Faults;

/// <summary>A fault of the nodes' processes. Their kernels and state folders are not affected.</summary>
internal abstract record ProcessFault(IReadOnlyList<string> Nodes) : Fault
{
    public override IReadOnlyList<string> Disturbs => Nodes;

    public override Impact Impact => Impact.Ended;

    public override bool ConflictsWith(Fault other) => other is ProcessFault && other.Disturbs.Intersect(Nodes).Any();

    public override void Heal(ExplorerSite site) => Concurrently.ForEach(Nodes, site.Start);
}

/// <summary>Sends SIGKILL. Healing starts the node again.</summary>
internal sealed record Kill(string Node) : ProcessFault([Node])
{
    public override string Description => $"kill {Node}";

    public override void Inject(ExplorerSite site) => site.Stop(Node, gracefully: false);
}

/// <summary>Sends SIGTERM. Healing starts the node again.</summary>
internal sealed record Restart(string Node) : ProcessFault([Node])
{
    public override string Description => $"stop {Node}";

    public override void Inject(ExplorerSite site) => site.Stop(Node, gracefully: true);
}

/// <summary>Sends SIGKILL to every node at the same time. Healing starts them again.</summary>
internal sealed record PowerCut(IReadOnlyList<string> Nodes) : ProcessFault(Nodes)
{
    /// <summary>Nodes that start together wait briefly for their first VIP placement plan before they take any address.</summary>
    private static readonly TimeSpan MaxWaitForPlan = TimeSpan.FromSeconds(5);

    public override string Description => "kill all nodes";

    public override void Inject(ExplorerSite site) => Concurrently.ForEach(Nodes, node => site.Stop(node, gracefully: false));

    public override void Heal(ExplorerSite site)
    {
        base.Heal(site);
        var deadline = Clock.Now + MaxWaitForPlan;
        while (Clock.Now < deadline && !site.Nodes.Any(node => node.ShowTable("vip").Any(vip => vip["state"] != "initialize")))
            Thread.Sleep(200);
    }
}

/// <summary>SIGSTOP and SIGCONT: the process stalls while its kernel continues to respond.</summary>
internal sealed record Freeze(string Node) : ProcessFault([Node])
{
    public override string Description => $"freeze {Node}";

    public override Impact Impact => Impact.Unreachable;

    public override void Inject(ExplorerSite site) => site.Signal(Node, LabNative.SigStop);

    public override void Heal(ExplorerSite site) => site.Signal(Node, LabNative.SigContinue);
}

/// <summary>The process stalls and the host is silent, as during a snapshot or a live migration.</summary>
internal sealed record Pause(string Node) : ProcessFault([Node])
{
    public override string Description => $"pause the machine of {Node}";

    public override Impact Impact => Impact.Unreachable;

    public override void Inject(ExplorerSite site)
    {
        site.Signal(Node, LabNative.SigStop);
        new Partition([Node]) { Cause = Description }.Inject(site);
    }

    public override void Heal(ExplorerSite site)
    {
        new Partition([Node]) { Cause = Description }.Heal(site);
        site.Signal(Node, LabNative.SigContinue);
    }
}
