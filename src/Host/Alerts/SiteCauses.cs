using System.Globalization;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>
/// Gives the outage of a site a cause of its own if a neighbour on its servers already has an alert or a silence. The site
/// must have worked since the neighbour's failure. Otherwise the servers have failed as a whole, which stays one cause.
/// </summary>
internal sealed class SiteCauses
{
    // The starts of outages are rounded to seconds.
    private const long ClockTolerance = 1000;

    // They keep their key even if the neighbour's alert ends meanwhile, so that their delay does not begin again.
    private HashSet<(string Cause, string Site)> _unsent = [];

    /// <summary>The keys of unsent causes that have got their alert since the previous call.</summary>
    public List<string> Sent { get; private set; } = [];

    /// <summary>Returns the view with the causes that the alerts are about.</summary>
    public AlertView Split(AlertView view, IEnumerable<AlertEntry> entries, Silences silences)
    {
        var open = entries.Where(entry => entry.State == AlertState.Open).OrderBy(entry => entry.Since)
            .ToLookup(entry => SiteAlertKey.CauseOf(entry.Key));
        Sent = [.. _unsent.Where(each => open[each.Cause].Any(entry => Lists(entry, each.Site)))
            .Select(each => SiteAlertKey.OfUnsent(each.Cause)).Distinct()];
        if (view.Status is not { } status)
            return view;

        var shared = status.Findings.Where(IsAboutServers).GroupBy(finding => finding.Key)
            .Select(same => new SharedCause(same.Key, [.. same], [.. open[same.Key]], view, silences));
        var owners = shared
            .ToDictionary(cause => cause.Key, cause => cause.Sites.ToDictionary(site => site, site => FindOwners(cause, site)));
        _unsent = [.. from cause in owners
                      from site in cause.Value
                      where site.Value.Exists(SiteAlertKey.IsUnsent)
                      select (cause.Key, site.Key)];
        if (owners.All(cause => cause.Value.Values.All(keys => keys.SequenceEqual([cause.Key]))))
            return view;

        var findings = status.Findings.SelectMany(finding => IsAboutServers(finding) ? Divide(finding, owners[finding.Key]) : [finding]);
        return AlertView.From(status with { Findings = [.. findings.OrderByDescending(finding => finding.Level)] });
    }

    private static bool IsAboutServers(Finding finding) =>
        finding.Level == StatusLevel.Bad && finding.Key.Split(' ')[0] is "server" or "servers";

    private static bool Lists(AlertEntry entry, string site) => entry.ListSites().Contains(site);

    private static IEnumerable<Finding> Divide(Finding finding, Dictionary<string, List<string>> owners)
    {
        if (finding.Restrict(site => owners[site].Contains(finding.Key)) is { } rest)
            yield return rest;
        var effects = finding.Effects.RemoveAll(effect => effect.Impact != Impact.Unavailable);
        var outage = finding with { Effects = effects, NeedsRequest = false };
        foreach (var key in finding.Unavailable.SelectMany(site => owners[site]).Distinct().Where(key => key != finding.Key))
            yield return outage.Restrict(site => owners[site].Contains(key))! with { Key = key };
    }

    /// <summary>Returns the keys of the alerts that an unavailable site belongs to. Only release 0.9 lists a site in two.</summary>
    private List<string> FindOwners(SharedCause cause, string site)
    {
        if (cause.Open.FindAll(entry => Lists(entry, site)) is [_, ..] listing)
            return listing.ConvertAll(entry => entry.Key);
        if (!cause.View.WorkedAt.TryGetValue(site, out var passedAt))
            return [cause.Key];
        if (cause.Silences.CoversSite(site))
            return cause.Main is null ? [cause.Key] : [];

        var unsent = SiteAlertKey.OfUnsent(cause.Key);
        if (_unsent.Contains((cause.Key, site)))
            return [unsent];
        if ((cause.Main?.Since ?? cause.SilencedSince) is not { } start || passedAt <= start + ClockTolerance)
            return [cause.Key];
        return [cause.Open.Find(entry => entry.Since >= start && passedAt <= entry.Since + ClockTolerance)?.Key ?? unsent];
    }

    /// <param name="Open">The alert with the key of the findings, and those of their sites.</param>
    private sealed record SharedCause(string Key, List<Finding> Findings, List<AlertEntry> Open, AlertView View, Silences Silences)
    {
        public IEnumerable<string> Sites => Findings.SelectMany(finding => finding.Unavailable).Distinct();

        public AlertEntry? Main => Open.Find(entry => entry.Key == Key);

        /// <summary>When the first outage of a silenced site began, in Unix milliseconds, or null.</summary>
        public long? SilencedSince { get; } = Findings.Where(finding => finding.Unavailable.Any(Silences.CoversSite))
            .Min(finding => (long?)StartOf(finding.Restrict(Silences.CoversSite)!));

        private static long StartOf(Finding finding) =>
            DateTimeOffset.TryParse(finding.Since, CultureInfo.InvariantCulture, out var start) ? start.ToUnixTimeMilliseconds() : 0;
    }
}
