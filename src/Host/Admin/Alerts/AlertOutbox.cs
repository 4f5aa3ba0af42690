using HaActors.Actors.Alerts;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Admin.Alerts;

/// <summary>
/// Sends one target the entries of the alert table that it has not accepted. The node that wrote an entry tries first, and then all nodes
/// do. No method waits for the target. Not thread-safe.
/// </summary>
internal sealed partial class AlertOutbox(string node, AlertTable table, NodeProblems problems, TimeProvider time, ILogger logger)
{
    private const int MaxRetrySeconds = 60;
    private const int FailuresUntilSplit = 10;
    private const int MaxMessagesPerAttempt = 20;

    // Longer than the writer's first attempt. It also lets a restarted node learn what the others have delivered meanwhile.
    private static readonly TimeSpan TakeoverWait = AlertTarget.Timeout + TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TakeoverStagger = TimeSpan.FromSeconds(5);

    private readonly long _created = table.Now;
    private Dictionary<(string Key, long Stamp), long> _firstSeen = [];
    private Task<string?>? _attempt;
    private int _failures;
    private long _failedAt;

    private bool IsRetryDue =>
        _failures == 0 || time.GetElapsedTime(_failedAt).TotalSeconds >= Math.Min(Math.Pow(2, _failures), MaxRetrySeconds);

    /// <summary>Handles the result of the last attempt, and starts the next one if it is due.</summary>
    /// <param name="rank">The position of this node among the senders.</param>
    public void Poll(AlertTarget target, int rank)
    {
        if (_attempt is { IsCompleted: false })
            return;
        if (_attempt?.Result is { } error)
            OnFailure(target.Name, error);
        else if (_attempt is not null)
            OnSuccess(target.Name);
        _attempt = null;

        var owed = table.Read().Values.Where(target.Awaits).OrderBy(entry => entry.Stamp).ToList();
        if (owed.Count == 0)
            OnSuccess(target.Name);
        _firstSeen = owed.Select(VersionOf).ToDictionary(each => each, each => _firstSeen.GetValueOrDefault(each, time.GetTimestamp()));
        var due = owed.FindAll(entry => IsOwn(entry) || WaitedFor(entry) >= TakeoverWait + (Math.Clamp(rank, 0, 5) * TakeoverStagger));
        if (due.Count > 0 && IsRetryDue)
            _attempt = SendAsync(target, SelectMessage(target, due));
    }

    private static (string Key, long Stamp) VersionOf(AlertEntry entry) => (entry.Key, entry.Stamp);

    private bool IsOwn(AlertEntry entry) => entry.Node == node && entry.Stamp >= _created;

    private TimeSpan WaitedFor(AlertEntry entry) => time.GetElapsedTime(_firstSeen[VersionOf(entry)]);

    private List<AlertEntry> SelectMessage(AlertTarget target, List<AlertEntry> due)
    {
        // An entry that the target rejects for its content must not hold back the later ones for ever.
        if (_failures >= FailuresUntilSplit && _failures % 2 == 0)
            due = due.FindAll(entry => entry.Stamp == due[^1].Stamp);
        var first = Alert.EventOf(target.Adapt(due[0]));
        return due.FindAll(entry => Alert.EventOf(target.Adapt(entry)) == first);
    }

    private async Task<string?> SendAsync(AlertTarget target, List<AlertEntry> entries)
    {
        // Each message is recorded separately, so that a target with a rate limit gets further with each attempt.
        foreach (var message in Alert.Sort(entries).Chunk(target.IsPerCause ? 1 : entries.Count).Take(MaxMessagesPerAttempt))
        {
            var known = table.Read().Values.Where(entry => entry.Targets.Except(entry.Released).Contains(target.Name)).ToList();

            // A receiver closes an alert by its key, so the recovery of the target's last site must have that of the shared alert.
            var ended = Array.ConvertAll(message, entry => target.FindEndedBy(entry, known));
            var shown = message.Zip(ended, (entry, shared) => target.Adapt(entry) with { Key = (shared ?? entry).Key });
            var alert = Alert.Create(node, time.GetUtcNow(), [.. shown], known);
            if (await target.TrySendAsync(alert) is { } error)
                return error;

            table.Accept(message, target.Name);
            table.Release(ended.OfType<AlertEntry>().Union(message.Where(target.IsBehind)), target.Name);
            LogSent(logger, target.Name, alert.Title);
        }

        return null;
    }

    private void OnSuccess(string target)
    {
        _failures = 0;
        problems.Clear(ProblemKind.Alerts, target);
    }

    private void OnFailure(string target, string error)
    {
        _failedAt = time.GetTimestamp();
        if (++_failures == 1)
            LogFailed(logger, target, error);
        problems.Raise(ProblemKind.Alerts, target, $"cannot send alerts by {target}: {error}. Repair it, then run haactors alerts test.");
    }

    [LoggerMessage(LogLevel.Information, "sent by {Target}: {Title}")]
    private static partial void LogSent(ILogger logger, string target, string title);

    [LoggerMessage(LogLevel.Warning, "cannot send alerts by {Target}: {Error}. The node keeps trying.")]
    private static partial void LogFailed(ILogger logger, string target, string error);
}
