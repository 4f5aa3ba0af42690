using HaActors.Actors.Findings;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>Tells an outage in which clients fail from a restart during which the proxy holds their requests.</summary>
internal sealed class ClientFailures
{
    // The proxy holds no request for longer.
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(10);

    // The counters and the findings arrive separately, each once a second.
    private static readonly TimeSpan ErrorLifetime = TimeSpan.FromSeconds(2.5);

    private Dictionary<string, (long Count, TimeSpan? RoseAt)> _errors = [];
    private TimeSpan _now;

    public void Update(AlertView view, TimeSpan now)
    {
        // After a long pause, an increase may be old.
        var known = now - _now <= MaxHold ? _errors : [];
        _errors = view.Errors.ToDictionary(each => each.Key, each => (each.Value, FindRise(each.Key, each.Value)));
        _now = now;

        TimeSpan? FindRise(string name, long count) => known.TryGetValue(name, out var last) && count > last.Count ? now : last.RoseAt;
    }

    /// <param name="age">For how long the cause has been bad without a break.</param>
    public bool AreCausedBy(Finding cause, TimeSpan age) => cause.Level == StatusLevel.Bad
        && (cause.About is not (SubjectKind.Server or SubjectKind.Backend) || age > MaxHold || cause.Unavailable.Any(HasNewErrors));

    private bool HasNewErrors(string name) => _now - _errors.GetValueOrDefault(name).RoseAt < ErrorLifetime;
}
