using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Admin.Alerts;

/// <summary>The undelivered messages of one target, in order. No method waits for the target. Not thread-safe.</summary>
internal sealed partial class AlertQueue(NodeProblems problems, TimeProvider time, ILogger logger)
{
    /// <summary>Subject: the target's name.</summary>
    public const string ProblemKind = "alerts";

    public const int MaxMessages = 50;

    private const int MaxRetrySeconds = 60;

    // A message that the target rejects for its content must not hold back the later ones for ever.
    private const int MaxAttempts = 60;

    private readonly List<Alert> _messages = [];
    private Task<string?>? _attempt;
    private int _failures;
    private long _failedAt;

    public void Add(Alert alert)
    {
        // The first message may be on its way.
        if (_messages.Count == MaxMessages)
            Drop(1);
        _messages.Add(alert);
    }

    /// <summary>Handles the result of the last attempt, and starts the next one if it is due.</summary>
    public void Poll(AlertTarget target)
    {
        if (_attempt is { IsCompleted: false })
            return;
        if (_attempt is not null)
            OnResult(target.Name, _attempt.Result);

        var isDue = _failures == 0 || time.GetElapsedTime(_failedAt).TotalSeconds >= Math.Min(Math.Pow(2, _failures), MaxRetrySeconds);
        _attempt = isDue && _messages.Count > 0 ? target.TrySendAsync(_messages[0]) : null;
    }

    private void OnResult(string target, string? error)
    {
        if (error is null)
        {
            LogSent(logger, target, _messages[0].Title);
            _messages.RemoveAt(0);
            _failures = 0;
            problems.Clear(ProblemKind, target);
            return;
        }

        _failedAt = time.GetTimestamp();
        if (++_failures == 1)
            LogFailed(logger, target, error);
        problems.Raise(ProblemKind, target, $"cannot send alerts by {target}: {error}. Repair it, then run haactors alerts test.");
        if (_failures % MaxAttempts == 0 && _messages.Count > 1)
            Drop(0);
    }

    private void Drop(int index)
    {
        LogDropped(logger, _messages[index].Title);
        _messages.RemoveAt(index);
    }

    [LoggerMessage(LogLevel.Information, "sent by {Target}: {Title}")]
    private static partial void LogSent(ILogger logger, string target, string title);

    [LoggerMessage(LogLevel.Warning, "cannot send alerts by {Target}: {Error}. The node keeps trying.")]
    private static partial void LogFailed(ILogger logger, string target, string error);

    [LoggerMessage(LogLevel.Warning, "dropped an alert that could not be delivered: {Title}")]
    private static partial void LogDropped(ILogger logger, string title);
}
