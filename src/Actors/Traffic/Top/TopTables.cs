using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Top;

/// <summary>This node's recent requests by path and by client. The names of a site count as one.</summary>
internal sealed class TopTables(ActiveSettings settings, ListedHosts listed, TimeProvider time)
{
    private readonly TopWindow _paths = new(time);
    private readonly TopWindow _clients = new(time);
    private SiteIndex _sites = new([]);

    /// <summary>Sums the entries with the same key, and returns the highest.</summary>
    public static ImmutableArray<TopEntry> Rank(IEnumerable<TopEntry> entries, TopOrder order)
    {
        var sums = entries.AggregateBy(entry => (entry.Host, entry.Subject), new TopCounts(), (sum, entry) => sum.Plus(entry.Counts))
            .Select(each => new TopEntry(each.Key.Host, each.Key.Subject, each.Value));
        var ranked = order switch
        {
            TopOrder.Latency => sums.OrderByDescending(entry => entry.Counts.AverageMs),
            TopOrder.Errors => sums.Where(entry => entry.Counts.Errors + entry.Counts.Rejected > 0)
                .OrderByDescending(entry => (entry.Counts.Errors, entry.Counts.Rejected)),
            _ => sums.OrderByDescending(entry => entry.Counts.Requests),
        };
        return [.. ranked.ThenBy(entry => entry.Subject, StringComparer.Ordinal).Take(TopMessages.MaxRows)];
    }

    public void Add(TopSample sample)
    {
        if (_sites.Sites != settings.Current.Sites)
            _sites = new SiteIndex(settings.Current.Sites);
        _paths.Add(sample.Paths.Select(entry => entry with { Host = SiteOf(entry.Host) }));
        _clients.Add(sample.Clients.Select(entry => entry with { Host = SiteOf(entry.Host) }));
    }

    public ImmutableArray<TopEntry> Rank(TopMessages.GetRanking query)
    {
        var site = SiteOf(query.Site);
        var entries = query.Subject == TopSubject.Clients
            ? _clients.Read().Where(entry => entry.Host == site)
            : _paths.Read().Where(entry => site.Length == 0 || entry.Host == site);
        return Rank(entries, query.Order);
    }

    private string SiteOf(string host) => listed.Find(host)?.Site ?? _sites.Find(host)?.Name ?? host;
}
