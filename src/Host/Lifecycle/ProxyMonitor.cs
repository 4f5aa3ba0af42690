using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Stats;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Reports the proxy's internal errors, and clients that its budget has turned away, in the log and in the status.</summary>
internal sealed partial class ProxyMonitor(NodeProblems problems, FaultQueue faults, Func<ResourceUsage> readUsage, ILogger logger)
{
    public static readonly TimeSpan FaultLifetime = TimeSpan.FromHours(1);
    public static readonly TimeSpan OverloadLifetime = TimeSpan.FromSeconds(15);

    private const int MaxKnownFaults = 256;

    private readonly HashSet<string> _knownFaults = [];
    private ResourceUsage _previous;

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        using var registration = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
            Check();
    }

    public void Check()
    {
        foreach (var error in faults.Take())
            ReportFault(error);

        var usage = readUsage();
        if (usage.Evictions > _previous.Evictions || usage.RefusedStreams > _previous.RefusedStreams
            || usage.AcceptPauses > _previous.AcceptPauses)
        {
            ReportOverload(usage);
        }

        _previous = usage;
    }

    private void ReportFault(Exception error)
    {
        // A fault is identified by the place in our code, because its message may differ from one request to the next.
        var place = error.StackTrace?.Split('\n').FirstOrDefault(line => line.Contains(" HaActors.", StringComparison.Ordinal));
        if (_knownFaults.Count < MaxKnownFaults && _knownFaults.Add($"{error.GetType()} {place}"))
            LogFault(logger, error);
        problems.Raise(
            "internal-error",
            "proxy",
            $"internal errors in the proxy have ended sessions: {faults.Total} so far, the latest is {error.GetType().Name}. "
                + "Report the stack trace in this node's log as a bug.",
            lifetime: FaultLifetime);
    }

    private void ReportOverload(ResourceUsage usage)
    {
        var text = $"the proxy is at its budget: {usage.MemoryUsed >> 20} of {usage.MemoryBudget >> 20} MB of memory and {usage.Sockets} "
            + $"of {usage.MaxSockets} sockets are in use. New clients may wait; {usage.Evictions} stalled sessions were evicted and "
            + $"{usage.RefusedStreams} streams refused so far. Limit the clients, or raise the memory or descriptor limit.";
        if (!problems.Current.Any(problem => problem.Kind == "budget"))
            LogOverload(logger, text);
        problems.Raise("budget", "proxy", text, lifetime: OverloadLifetime);
    }

    [LoggerMessage(LogLevel.Error, "An internal error ended a session. Other sessions continue, and repetitions are only counted")]
    private static partial void LogFault(ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Warning, "{Text}")]
    private static partial void LogOverload(ILogger logger, string text);
}
