using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Common;

namespace HaActors.Host.Alerts;

/// <summary>
/// Reports the recovery of sites whose alert stays open for their neighbours, and removes them from it. Every node has the same
/// results, so any may do that. Times count from the start of the <see cref="IncidentTracker"/>.
/// </summary>
internal sealed class SiteRecoveries
{
    private Dictionary<(string Key, string Site), TimeSpan> _servedSince = [];

    /// <summary>The open entries without their recovered sites. They are the same message, so no target gets them again.</summary>
    public List<AlertEntry> Amended { get; } = [];

    /// <summary>Returns the recoveries that are due.</summary>
    /// <param name="open">All open entries.</param>
    /// <param name="messages">The entries that are about to be written.</param>
    /// <param name="wait">How long a site must have been served; null if this node may not decide.</param>
    /// <param name="unixNow">The time in Unix milliseconds.</param>
    public List<AlertEntry> Find(
        AlertView view, List<AlertEntry> open, List<AlertEntry> messages, TimeSpan? wait, TimeSpan now, long unixNow)
    {
        Amended.Clear();
        var outages = open.FindAll(entry => entry is { IsBad: true, Sequence: > 0 });
        _servedSince = outages.SelectMany(entry => ListServed(view, entry), (entry, site) => (entry.Key, site))
            .ToDictionary(each => each, each => _servedSince.GetValueOrDefault(each, now));
        var taken = open.Concat(messages).Select(entry => entry.Key).ToHashSet();
        var isDue = outages.Where(entry => IsHeldOpen(view, entry)).Any(entry => ListSince(entry, now - wait).Any());
        List<AlertEntry> recoveries = [];
        foreach (var entry in outages)
        {
            var next = messages.Find(message => message.Key == entry.Key);
            List<string> sites = [];
            if (next is { State: AlertState.Open })
                sites = [.. ListSince(entry, now).Except(next.ListSites())];
            else if (next is null && isDue && IsHeldOpen(view, entry))
                sites = [.. ListSince(entry, now - (wait / 3))];
            if (sites.Count == 0)
                continue;

            var rest = entry.ListSites().Except(sites).ToList();
            var endsAlert = next is null && rest.Count + entry.OmittedSites == 0;
            var key = endsAlert ? entry.Key : SiteAlertKey.Create(sites[0], entry.Key, taken.Contains);
            taken.Add(key);
            var until = unixNow - (long)(now - sites.Max(site => _servedSince[(entry.Key, site)])).TotalMilliseconds;
            recoveries.Add(DescribeRecovery(entry, sites) with { Key = key, Until = until });
            if (next is null && !endsAlert)
                Amended.Add(Amend(view, entry, rest));
        }

        return recoveries;
    }

    private static Finding? CauseOf(AlertView view, AlertEntry entry) => view.Causes.FirstOrDefault(cause => cause.Key == entry.Key);

    // A site whose own pages still cause a warning gets the message that the alert is no longer critical.
    private static IEnumerable<string> ListServed(AlertView view, AlertEntry entry)
    {
        var sites = entry.ListSites().Where(site => view.WorkedAt.ContainsKey(site) && !view.Unserved.Contains(site));
        return CauseOf(view, entry) switch
        {
            null => sites,
            { Level: StatusLevel.Bad } cause => sites.Except(cause.Unavailable),
            var cause => sites.Except(cause.Affected),
        };
    }

    private static bool IsHeldOpen(AlertView view, AlertEntry entry) =>
        CauseOf(view, entry) is not null || view.Unserved.Overlaps(entry.ListSites());

    private static AlertEntry DescribeRecovery(AlertEntry entry, List<string> sites) => entry.WithSites(sites) with
    {
        State = AlertState.Closed,
        Reason = AlertReason.Recovered,
        Text = $"{NameList.Format(sites, Finding.MaxNames)} unavailable",
        Command = null,
    };

    // With nearly the same stamp, the reminder stays due, and a message that another node writes meanwhile wins.
    private static AlertEntry Amend(AlertView view, AlertEntry entry, List<string> rest)
    {
        var text = CauseOf(view, entry)?.Restrict(rest.Contains)?.For(Audience.Operator).Text ?? entry.Text;
        return entry with
        {
            Sites = string.Join(' ', rest),
            Text = PrintableText.Truncate(text, IncidentTracker.MaxTextLength),
            Stamp = entry.Stamp + 1,
        };
    }

    private IEnumerable<string> ListSince(AlertEntry entry, TimeSpan? latest) =>
        entry.ListSites().Where(site => _servedSince.TryGetValue((entry.Key, site), out var since) && since <= latest);
}
