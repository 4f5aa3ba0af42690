using System.Globalization;
using System.Net;
using HaActors.Bench.Proxy;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Pool;

/// <summary>Compares the owner's CPU cost for a request that it forwards to another node with that for one it serves itself.</summary>
internal sealed class OwnerCostBench
{
    private const int Rounds = 5;
    private const int MaxClients = 20;
    private const double Target = 0.25;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);
    private static readonly IPEndPoint Service = new(PoolSite.ByClient, PoolSite.ProxyPort);

    private readonly LabNode _owner;
    private readonly NapiThreads _packets;

    private OwnerCostBench(LabNode owner, NapiThreads packets) => (_owner, _packets) = (owner, packets);

    private sealed record RunResult(long Requests, double Kernel, double Process);

    public static void Measure(ScenarioReporter reporter, PoolSite site)
    {
        reporter.Step("the owner's work for a request");
        var owner = site.OwnerOf(PoolSite.ByClient);
        var (own, others) = FindClients(owner);
        var cost = new OwnerCostBench(owner, site.Packets[owner.Name]);
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (Handed: cost.MeasureLoad(others), Served: cost.MeasureLoad(own))).ToList();

        double[] forwarded = [.. rounds.Select(round => round.Handed.Kernel / round.Handed.Requests)];
        // The node's process does no work for forwarded requests, so its CPU time in the forwarding run is its idle cost and is subtracted.
        double[] served =
            [.. rounds.Select(round => (round.Served.Kernel + round.Served.Process - round.Handed.Process) / round.Served.Requests)];
        double[] ratios = [.. forwarded.Zip(served, (one, other) => one / other).Order()];
        var ratio = ProxyReport.Median(ratios);
        reporter.Check(ratio <= Target, string.Create(
            CultureInfo.InvariantCulture,
            $"forwarded: {ProxyReport.Median(forwarded):0.0} µs of CPU, served: {ProxyReport.Median(served):0.0} µs; {ratio:0.00} of it, "
                + $"{ratios[0]:0.00} to {ratios[^1]:0.00} by round; at most {Target}"));
    }

    private RunResult MeasureLoad(IPAddress client)
    {
        PoolSite.SetClientSourceAddress(client);
        var (kernel, process) = (_packets.CpuTime, ProcessCpuTime());
        var requests = PoolSite.RunLoad(Duration, Service);
        return new RunResult(requests, (_packets.CpuTime - kernel).TotalMicroseconds, (ProcessCpuTime() - process).TotalMicroseconds);
    }

    private TimeSpan ProcessCpuTime() => CpuSchedulingStats.Read(LabNetwork.ListProcesses(_owner.Name)).Ran;

    /// <summary>Finds one client address that the owner serves and one that it forwards.</summary>
    private static (IPAddress Own, IPAddress Others) FindClients(LabNode owner)
    {
        IPAddress? own = null, others = null;
        for (byte i = 0; i < MaxClients && (own is null || others is null); i++)
        {
            var client = new IPAddress([10, 77, 0, (byte)(200 + i)]);
            PoolSite.AddClientAddress(client);
            PoolSite.SetClientSourceAddress(client);
            if (PoolSite.WhileConnected(Service, () => LabSite.CountConnections(owner)) > 0)
                own = client;
            else
                others = client;
        }

        return own is null || others is null ? throw new BenchException($"{MaxClients} clients all went to one node") : (own, others);
    }
}
