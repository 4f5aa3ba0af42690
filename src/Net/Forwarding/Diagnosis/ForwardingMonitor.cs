using System.Collections.Immutable;
using System.Diagnostics;
using HaActors.Net.Model;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// Reports in the node's status and log when this machine blocks the traffic of a frontend in mode kernel. Not thread-safe. Each inspection
/// runs on a short-lived thread, which inherits the caller's network namespace, so that a large rule set does not delay server changes.
/// </summary>
internal sealed partial class ForwardingMonitor(NodeProblems problems, ILogger logger)
{
    // The pause after an inspection is this multiple of its duration, so inspections take at most 1% of the time.
    private const int PauseFactor = 100;
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, (PathHealth Health, string? Cause)> _frontends = [];
    private ImmutableDictionary<string, string> _findings = ImmutableDictionary<string, string>.Empty;
    private Task<(ImmutableDictionary<string, string> Findings, TimeSpan Duration)>? _inspection;
    private TimeSpan _nextInspection;

    /// <summary>Call about twice a second.</summary>
    /// <param name="open">The frontends that accept connections.</param>
    public void Update(
        ImmutableArray<FrontendSettings> open,
        IReadOnlyDictionary<string, ServerPool> pools,
        IReadOnlyDictionary<string, PathTotals> totals)
    {
        var now = Stopwatch.GetElapsedTime(0);
        if (_inspection is { IsCompleted: true })
        {
            if (_inspection.Exception?.InnerException is { } failure)
                LogInspectionFailed(logger, failure.Message);
            (_findings, var duration) = _inspection.IsFaulted ? (_findings.Clear(), MaxPause) : _inspection.Result;
            _nextInspection = now + TimeSpan.FromTicks(Math.Clamp(duration.Ticks * PauseFactor, MinPause.Ticks, MaxPause.Ticks));
            _inspection = null;
        }

        // A backend has no servers until its first check has passed.
        if (_inspection is null && now >= _nextInspection && open.Any(frontend => ServersOf(pools, frontend.Backend).Length > 0))
            _inspection = Inspect(open, pools.ToDictionary());
        foreach (var closed in _frontends.Keys.Except(open.Select(frontend => frontend.Name)).ToArray())
        {
            _frontends.Remove(closed);
            problems.Clear(ProblemKind.Forwarding, closed);
        }

        foreach (var name in open.Select(frontend => frontend.Name))
        {
            var (health, before) = _frontends.TryGetValue(name, out var known) ? known : (new PathHealth(), null);
            var cause = health.Update(totals.GetValueOrDefault(name), _findings.GetValueOrDefault(name), now);
            _frontends[name] = (health, cause);
            if (cause != before)
                ReportBlockedState(name, cause);
        }
    }

    /// <summary>Clears all problems.</summary>
    public void Clear()
    {
        _frontends.Clear();
        problems.Clear(ProblemKind.Forwarding, _ => true);
    }

    private void ReportBlockedState(string frontend, string? cause)
    {
        if (cause is null)
        {
            problems.Clear(ProblemKind.Forwarding, frontend);
            LogUnblocked(logger, frontend);
            return;
        }

        var text = $"Frontend {frontend} is blocked: {cause}";
        problems.Raise(ProblemKind.Forwarding, frontend, text, ProblemSeverity.Bad);
        LogBlocked(logger, frontend, cause);
    }

    private static Task<(ImmutableDictionary<string, string>, TimeSpan)> Inspect(
        ImmutableArray<FrontendSettings> open, Dictionary<string, ServerPool> pools) => Task.Factory.StartNew(
        () =>
        {
            var start = Stopwatch.GetTimestamp();
            var findings = ForwardingInspection.Run(open, backend => ServersOf(pools, backend));
            return (findings, Stopwatch.GetElapsedTime(start));
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static ImmutableArray<PoolServer> ServersOf(IReadOnlyDictionary<string, ServerPool> pools, string backend) =>
        pools.GetValueOrDefault(backend)?.Servers ?? [];

    [LoggerMessage(LogLevel.Warning, "The packet filter could not be inspected: {Reason}")]
    private static partial void LogInspectionFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "Frontend {Frontend} is no longer blocked.")]
    private static partial void LogUnblocked(ILogger logger, string frontend);

    [LoggerMessage(LogLevel.Warning, "Frontend {Frontend} is blocked: {Cause}")]
    private static partial void LogBlocked(ILogger logger, string frontend, string cause);
}
