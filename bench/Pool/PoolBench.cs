using System.Runtime.InteropServices;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Pool;

/// <summary>
/// Measures the benefit of forwarding packets in the kernel in two cases: from a VIP's owner to the other nodes that serve the VIP, and
/// from a node to backend servers.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
internal sealed class PoolBench(string programs)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    private readonly Lock _ending = new();

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates network namespaces and must run as root");
        Tools.EnsureInstalled("wrk", "wrk");
        Tools.EnsureInstalled("haproxy", "haproxy");
        Tools.EnsureInstalled("ethtool", "ethtool");
        RemoveNetwork();
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            // Never release this lock, so that an interrupted run does not report failures that are caused only by the cleanup.
            _ending.Enter();
            RemoveNetwork();
        };
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Environment.Exit(130));
        try
        {
            using var site = new PoolSite(programs);
            var reporter = new ScenarioReporter();
            reporter.Step("start");
            reporter.Require(WaitTimeout, "every address is served by its nodes", () => site.IsReady);
            // Warm up each node alone until the JIT has finished. Under a small CPU quota this would take minutes.
            foreach (var node in site.Nodes)
                PoolSite.RunLoad(WarmUp, PoolSite.ProxyOf(node));
            // Read the scheduler statistics before applying the CPU quotas, because the quotas deliberately make the nodes wait for a CPU.
            var share = CpuSchedulingStats.Read(site.Nodes.Select(node => node.ProcessId));
            PoolScaling.Measure(reporter, site);
            KernelModeBench.Measure(reporter);
            OwnerCostBench.Measure(reporter, site);
            return reporter.PrintSummary(share) ? 0 : 1;
        }
        finally
        {
            lock (_ending)
            {
                NodeLogs.Save("pool");
                RemoveNetwork();
            }
        }
    }

    private static void RemoveNetwork()
    {
        LabNetwork.Name = "habenchpool";
        LabNetwork.Remove();
    }
}
