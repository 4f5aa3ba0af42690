using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.History;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>
/// Measures for how long the requests of each site have failed without an alert. The history of a cause cannot, because neighbours share
/// it, and the warning that precedes an outage has another key. Times are Unix milliseconds.
/// </summary>
internal sealed class SiteClocks
{
    private Dictionary<string, Clock> _sites = [];

    public void Update(AlertView view, IEnumerable<AlertEntry> open, AlertSettings settings, long now)
    {
        var delay = (long)settings.Delay.TotalMilliseconds;
        var oldest = now - (long)CauseHistory.WindowOf(settings.Delay).TotalMilliseconds;
        var alerted = open.Where(entry => entry.IsBad).SelectMany(entry => entry.ListSites()).ToHashSet();
        var down = view.Causes.Where(cause => cause.Problem == ProblemKind.FailedRequests).SelectMany(each => each.Unavailable).ToHashSet();
        var failing = view.Causes.Where(cause => cause.Problem == ProblemKind.OnlyErrors && settings.MinLevel != AlertLevel.Bad)
            .SelectMany(cause => cause.Affected).ToHashSet();
        _sites = (view.Status?.Entries ?? []).DistinctBy(entry => entry.Name).ToDictionary(entry => entry.Name, Advance);

        Clock Advance(EntryView entry)
        {
            var clock = _sites.GetValueOrDefault(entry.Name) is { } known && now - known.UpdatedAt <= delay && now >= known.UpdatedAt
                ? known
                : new() { CoveredUntil = now };
            clock.UpdatedAt = now;
            if (alerted.Contains(entry.Name))
                clock.CoveredUntil = now;
            var latest = entry.Backends.Select(backend => backend.Downtime).OfType<Downtime>()
                .Select(each => new Period(each.Start, each.End == 0 ? now : each.End));
            clock.Outages = Period.Merge(clock.Outages.Concat(latest))
                .FindAll(each => each.Length > 0 && each.Start > clock.CoveredUntil && each.End > oldest);

            // With a monitor, the visitors' warning is the first sign of an outage, unless it is old enough to have been sent.
            var isDown = down.Contains(entry.Name);
            if (isDown || (entry.Monitor is not null && failing.Contains(entry.Name)))
            {
                clock.Since = now - clock.SeenAt > delay / 5 ? now : clock.Since;
                clock.SeenAt = now;
            }

            if (!isDown && now - clock.Since >= delay)
                clock.Since = null;
            return clock;
        }
    }

    /// <summary>Returns the longest time of a cause's sites since their failures were noticed, even if only as a warning.</summary>
    public TimeSpan GetAge(Finding cause) => GetMax(cause, clock => clock.Since > clock.CoveredUntil ? clock.UpdatedAt - clock.Since : 0);

    /// <summary>Returns the longest total downtime of a cause's sites that have had several outages.</summary>
    public TimeSpan GetRepeatedTime(Finding cause) => GetMax(cause, clock => clock.Outages.Count > 1 ? Period.Sum(clock.Outages) : 0);

    private TimeSpan GetMax(Finding cause, Func<Clock, long?> read) => TimeSpan.FromMilliseconds(
        cause.Unavailable.Select(_sites.GetValueOrDefault).OfType<Clock>().Max(read) ?? 0);

    private sealed class Clock
    {
        public long UpdatedAt, CoveredUntil, SeenAt;
        public long? Since;
        public List<Period> Outages = [];
    }
}
