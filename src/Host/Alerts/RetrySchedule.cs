using System.Net;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>Decides when the failed messages of one target are sent again. Not thread-safe.</summary>
internal sealed class RetrySchedule(TimeProvider time)
{
    private const int MaxPauseSeconds = 60;

    // From PagerDuty's "Events API Rate Limits". Its window is a minute, so a longer pause would only delay the page.
    private const int RateLimitPauseSeconds = 30;

    // PagerDuty asks not to repeat an event that got 400. A wrong integration key gets that status too, so the event is not dropped.
    private static readonly TimeSpan RejectionPause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<(string Key, long Stamp), long> _rejectedAt = [];
    private long _failedAt;
    private double _pauseSeconds;

    /// <summary>The failed attempts in a row.</summary>
    public int Failures { get; private set; }

    public bool IsDue => Failures == 0 || time.GetElapsedTime(_failedAt).TotalSeconds >= _pauseSeconds;

    /// <summary>True while an entry that the target has rejected is undelivered.</summary>
    public bool HasRejections => _rejectedAt.Count > 0;

    public bool IsSetAside(AlertEntry entry) =>
        _rejectedAt.TryGetValue((entry.Key, entry.Stamp), out var at) && time.GetElapsedTime(at) < RejectionPause;

    public void OnSuccess() => Failures = 0;

    /// <param name="entry">The first entry of the message.</param>
    public void OnFailure(AlertTarget target, AlertEntry entry, AlertFailure failure)
    {
        _failedAt = time.GetTimestamp();
        _pauseSeconds = Math.Min(Math.Pow(2, ++Failures), MaxPauseSeconds);
        if (target.IsPerCause && failure.Status == HttpStatusCode.TooManyRequests)
            _pauseSeconds = Math.Max(_pauseSeconds, RateLimitPauseSeconds);
        if (target.IsPerCause && failure.Status == HttpStatusCode.BadRequest)
            _rejectedAt[(entry.Key, entry.Stamp)] = _failedAt;
    }

    /// <summary>Forgets the rejections of all other entries.</summary>
    public void Retain(IEnumerable<AlertEntry> entries)
    {
        foreach (var version in _rejectedAt.Keys.Except(entries.Select(entry => (entry.Key, entry.Stamp))).ToList())
            _rejectedAt.Remove(version);
    }
}
