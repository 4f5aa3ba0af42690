using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the frontends whose new clients keep waiting for a connection slot. Called once a second.</summary>
internal sealed class SlotMonitor(NodeProblems problems)
{
    /// <summary>Long enough for a burst to pass, and for idle and stalled clients to be evicted.</summary>
    public const int ChecksUntilBad = 5;

    /// <summary>More than one, because two checks may see the same report of the worker.</summary>
    public const int ChecksUntilGood = 3;

    private readonly Dictionary<string, Shortage> _shortages = [];

    public void Check(DataPlaneCounters counters)
    {
        foreach (var shortage in _shortages.Values)
            shortage.QuietChecks++;
        foreach (var frontend in counters.Frontends)
        {
            if (frontend.SlotWaits > 0)
                Update(frontend, counters);
        }

        foreach (var (name, shortage) in _shortages)
        {
            if (shortage.QuietChecks != ChecksUntilGood)
                continue;
            shortage.WaitingChecks = 0;
            problems.Clear(ProblemKind.NoSlots, name);
        }
    }

    private static string DescribeCause(FrontendCounters frontend, DataPlaneCounters counters)
    {
        var freeOfNode = Math.Min(
            counters.Places - counters.Frontends.Sum(each => each.Sessions),
            (counters.Resources.MaxSockets - counters.Resources.Sockets) / 2);
        return frontend.MaxConnections - frontend.Sessions < freeOfNode
            ? $"its default maxconn of {frontend.MaxConnections} is reached. Set a higher ha.frontends.{frontend.Frontend}.maxconn"
            : $"the node's {counters.Descriptors} file descriptors allow no more. Raise LimitNOFILE";
    }

    private void Update(FrontendCounters frontend, DataPlaneCounters counters)
    {
        var name = frontend.Frontend;
        if (!_shortages.TryGetValue(name, out var shortage))
            _shortages[name] = shortage = new Shortage();
        if (frontend.SlotWaits == shortage.Waits)
            return;
        shortage.Waits = frontend.SlotWaits;
        shortage.QuietChecks = 0;
        if (++shortage.WaitingChecks < ChecksUntilBad)
            return;
        var text = $"new clients of frontend {name} wait for a connection slot: {DescribeCause(frontend, counters)}, or limit the clients.";
        problems.Raise(ProblemKind.NoSlots, name, text, ProblemSeverity.Bad);
    }

    private sealed class Shortage
    {
        public long Waits { get; set; }

        public long WaitingChecks { get; set; }

        public long QuietChecks { get; set; }
    }
}
