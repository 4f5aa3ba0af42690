using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.History;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>The names that operators have silenced. A silence is a closed entry of the alert table.</summary>
internal sealed class Silences(IEnumerable<AlertEntry> entries, long now)
{
    /// <summary>The name of the silence that covers everything.</summary>
    public const string All = "";

    public List<AlertEntry> Active { get; } = [.. entries.Where(entry => entry.Reason == AlertReason.Silence && entry.Until > now)];

    /// <param name="until">Unix milliseconds. Zero ends the silence.</param>
    public static AlertEntry CreateEntry(string name, string node, long since, long until) =>
        new($"silence {name}", AlertState.Closed, node, IsBad: false, name, "")
        {
            Reason = AlertReason.Silence,
            Since = since,
            Until = until,
        };

    /// <summary>An outage is covered only if everything that it makes unavailable is silenced, or its own subject.</summary>
    public bool Covers(Finding cause)
    {
        var isBad = cause.Level == StatusLevel.Bad;
        var effects = cause.Effects.Where(effect => !isBad || effect.Impact == Impact.Unavailable);
        var names = effects.SelectMany(effect => IsSilenced(effect.Title) ? [effect.Title] : effect.Entries);
        return CoversKey(cause.Key) || CoversKey(SiteAlertKey.CauseOf(cause.Key)) || CoversKey(DegradedSites.CauseOf(cause.Key))
            || (cause.Problem == ProblemKind.OnlyErrors && cause.Titles.Any(address => CoversKey($"server {address}")))
            || CoversAll(names) || (!isBad && CoversAll(cause.Nodes));
    }

    public bool Covers(AlertEntry notice) => CoversKey(notice.Key) || notice.Nodes.Any(IsSilenced);

    /// <summary>True only for a silence with the site's own name.</summary>
    public bool CoversSite(string site) => IsSilenced(site);

    public bool CoversKey(string key) => Active.Exists(entry => PlannedTime.CoversKey(entry.Text, key));

    private bool CoversAll(IEnumerable<string> names) => names.Any() && names.All(IsSilenced);

    private bool IsSilenced(string name) => Active.Exists(entry => entry.Text == name);
}
