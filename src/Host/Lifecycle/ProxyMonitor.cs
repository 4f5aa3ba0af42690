using HaActors.Net.Common;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the proxy's internal errors, and clients that its budget has turned away, in the log and in the status.</summary>
internal sealed partial class ProxyMonitor(NodeProblems problems, Func<ProxyHealth?> readHealth, ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan FaultLifetime = TimeSpan.FromHours(1);
    public static readonly TimeSpan OverloadLifetime = TimeSpan.FromSeconds(15);

    private const int MaxKnownFaults = 256;

    // Checks are counted, so that a pause of the node itself is not reported.
    private const int MaxLateChecks = 10;
    private const double MaxAgeSeconds = 3;

    private readonly HashSet<string> _knownFaults = [];
    private ResourceUsage _previous;
    private int _lateChecks;

    /// <summary>Returns the seconds since a worker last sent its counters.</summary>
    public Func<double> CountersAge { get; init; } = () => 0;

    public void Check()
    {
        CheckAge();
        if (readHealth() is not var (usage, faults))
            return;
        foreach (var fault in faults)
            ReportFault(fault, usage.InternalErrors);

        if (usage.Evictions > _previous.Evictions || usage.RefusedStreams > _previous.RefusedStreams
            || usage.AcceptPauses > _previous.AcceptPauses)
        {
            ReportOverload(usage);
        }

        _previous = usage;
    }

    /// <summary>Any thread may call it.</summary>
    public void OnSilence(int worker, bool isSilent)
    {
        if (!isSilent)
        {
            problems.Clear(ProblemKind.WorkerSilent, $"{worker}");
            return;
        }

        problems.Raise(
            ProblemKind.WorkerSilent,
            $"{worker}",
            $"the proxy's worker {worker} does not respond, so its clients wait and the traffic counters are old. "
                + "It is replaced after 8 s.");
    }

    private void CheckAge()
    {
        _lateChecks = CountersAge() > MaxAgeSeconds ? _lateChecks + 1 : 0;
        if (_lateChecks < MaxLateChecks)
        {
            problems.Clear(ProblemKind.CountersOld, "");
        }
        else
        {
            problems.Raise(
                ProblemKind.CountersOld, "", "the traffic counters are more than 10 s old, because the worker has not sent any.");
        }
    }

    private void ReportFault(ProxyFault fault, long total)
    {
        if (_knownFaults.Count < MaxKnownFaults && _knownFaults.Add($"{fault.Type} {fault.Place}"))
            LogFault(logger, new WorkerException(fault));
        problems.Raise(
            ProblemKind.InternalError,
            "proxy",
            $"internal errors in the proxy have ended sessions: {total} so far, the latest is {PrintableText.From(fault.Type)}. "
                + "Report the stack trace in this node's log as a bug.",
            lifetime: FaultLifetime);
    }

    private void ReportOverload(ResourceUsage usage)
    {
        var text = $"the proxy is at its budget: {usage.MemoryUsed >> 20} of {usage.MemoryBudget >> 20} MB of memory and {usage.Sockets} "
            + $"of {usage.MaxSockets} sockets are in use. New clients may wait; {usage.Evictions} stalled sessions were evicted and "
            + $"{usage.RefusedStreams} streams refused so far. Limit the clients, or raise the memory or descriptor limit.";
        if (!problems.Current.Any(problem => problem.Kind == ProblemKind.Budget))
            LogOverload(logger, text);
        problems.Raise(ProblemKind.Budget, "proxy", text, lifetime: OverloadLifetime);
    }

    [LoggerMessage(LogLevel.Error, "An internal error ended a session. Other sessions continue, and repetitions are only counted")]
    private static partial void LogFault(ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Warning, "{Text}")]
    private static partial void LogOverload(ILogger logger, string text);

    /// <summary>Shows a worker's stack trace in the log. Its lines are indented, so that none can pass for an entry of the node.</summary>
    private sealed class WorkerException(ProxyFault fault) : Exception
    {
        public override string ToString() => string.Join('\n', fault.Details.Split('\n').Select(line => $"  {PrintableText.From(line)}"));
    }
}
