using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Starts nodes, and derives the time within which they must have their share of the addresses. Until a node serves, it loads and compiles
/// code, so that part depends on the machine; <c>./ha bench idle</c> compares it with the previous release. The rest is the protocol's.
/// </summary>
internal sealed class TimedStart
{
    // The defaults of ClusterDiscovery, AkkaConfigBuilder and reference.conf.
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan GossipRound = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HoldDown = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AdvertInterval = TimeSpan.FromSeconds(1);

    /// <summary>The members learn of the join, the leader admits the node and plans, and the VIPs move by the next advert.</summary>
    public static readonly TimeSpan Join = JoinInterval + (3 * GossipRound) + HoldDown + AdvertInterval;

    /// <summary>The cluster first removes the node's previous process, and the node then repeats its join.</summary>
    public static readonly TimeSpan Rejoin = (2 * GossipRound) + JoinInterval + Join;

    private TimeSpan _untilServing;
    private double _cpuSeconds;

    /// <summary>Returns when all nodes serve.</summary>
    public void Run(IReadOnlyList<LabNode> nodes)
    {
        var watch = Stopwatch.StartNew();
        foreach (var node in nodes)
            node.Start();
        foreach (var node in nodes)
            node.AwaitReady();
        _untilServing = watch.Elapsed;
        _cpuSeconds = nodes.Sum(node => node.Resources().CpuSeconds);
    }

    /// <param name="untilBalanced">Counts from the end of <see cref="Run"/>.</param>
    /// <param name="protocol"><see cref="Join"/> or <see cref="Rejoin"/>.</param>
    public void Check(ScenarioReporter reporter, TimeSpan untilBalanced, TimeSpan protocol)
    {
        reporter.Log($"the start took {_untilServing.TotalSeconds:0.0} s, and {_cpuSeconds:0.0} s of CPU time");
        reporter.CheckDuration(_untilServing + untilBalanced, _untilServing + protocol, "balanced, including the start");
    }
}
