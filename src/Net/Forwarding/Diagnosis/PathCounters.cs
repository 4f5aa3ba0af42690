using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>The number of a frontend's new connections that reached each stage of forwarding.</summary>
/// <param name="Untracked">Exempted from connection tracking, and therefore from NAT.</param>
/// <param name="Translated">Translated to a server's address.</param>
/// <param name="Routed">Arrived at the forward or input hook.</param>
/// <param name="Passed">Accepted by every chain of that hook.</param>
internal readonly record struct PathTotals(long Untracked, long Translated, long Routed, long Passed)
{
    public static PathTotals operator +(PathTotals a, PathTotals b) =>
        new(a.Untracked + b.Untracked, a.Translated + b.Translated, a.Routed + b.Routed, a.Passed + b.Passed);

    public static PathTotals operator -(PathTotals a, PathTotals b) =>
        new(a.Untracked - b.Untracked, a.Translated - b.Translated, a.Routed - b.Routed, a.Passed - b.Passed);
}

/// <summary>
/// Counts new connections before routing, before the machine's packet filter and after it. The differences show where connections are
/// lost, regardless of which program manages the filter. Established connections leave each chain at its first rule. Not thread-safe.
/// </summary>
internal sealed class PathCounters
{
    private const string Table = $"inet {ForwardScript.Table}";

    private ImmutableArray<string> _frontends = [];
    private ImmutableDictionary<string, PathTotals> _beforeLoad = ImmutableDictionary<string, PathTotals>.Empty;

    /// <summary>The totals of each frontend. They survive replacements of the table.</summary>
    public ImmutableDictionary<string, PathTotals> Totals { get; private set; } = ImmutableDictionary<string, PathTotals>.Empty;

    /// <summary>True if the last reading shows connections that <see cref="ForwardFilter"/> has dropped.</summary>
    public bool HasOtherTraffic { get; private set; }

    /// <summary>The rules for the table of <see cref="ForwardScript"/>. They only count, so they get their own transaction.</summary>
    /// <param name="frontends">The open frontends, and closed ones that may still have connections.</param>
    public static string BuildScript(ImmutableArray<FrontendSettings> frontends)
    {
        var text = new StringBuilder();
        var matches = frontends.Index()
            .SelectMany(entry => ForwardMatch.ForFrontend(entry.Item).Select(match => (entry.Index, Match: match)))
            .OrderBy(entry => entry.Match.Address is null).ToArray();
        foreach (var stage in (string[])["untracked", "translated", "routed", "passed"])
        {
            text.Append($"add chain {Table} {stage}\n");
            for (var i = 0; i < frontends.Length; i++)
                text.Append($"add counter {Table} {stage}{i}\n");
            foreach (var (index, match) in matches)
            {
                var condition = stage == "untracked" ? $"{match.BeforeNat} fib daddr type local" : $"ct status dnat {match.AfterNat}";
                text.Append($"add rule {Table} {stage} {condition} counter name {stage}{index} accept\n");
            }
        }

        // NAT runs at priority -100, so priority -99 sees translated packets. The other counters use extreme priorities, so they run before
        // and after the filter chains of other programs.
        Hook("prerouting", -99, "translated");
        text.Append($"add rule {Table} translated_prerouting ct state untracked jump untracked\n");
        foreach (var hook in (string[])["forward", "input"])
        {
            Hook(hook, -2_000_000_000, "routed");
            Hook(hook, 2_000_000_000, "passed");
        }

        return text.ToString();

        void Hook(string hook, int priority, string stage) => text.Append(CultureInfo.InvariantCulture, $$"""
            add chain {{Table}} {{stage}}_{{hook}} { type filter hook {{hook}} priority {{priority}}; policy accept; }
            add rule {{Table}} {{stage}}_{{hook}} ct state established accept
            add rule {{Table}} {{stage}}_{{hook}} iif lo accept
            add rule {{Table}} {{stage}}_{{hook}} ct state new jump {{stage}}

            """);
    }

    /// <summary>Call after a new table, whose counters start at zero, has been loaded with the script for these frontends.</summary>
    public void OnLoaded(ImmutableArray<FrontendSettings> frontends) =>
        (_frontends, _beforeLoad, HasOtherTraffic) = ([.. frontends.Select(frontend => frontend.Name)], Totals, false);

    public void Read(Nft nft)
    {
        if (nft.ReadCounters("inet", ForwardScript.Table) is not { } packets)
            return;
        HasOtherTraffic = Of(ForwardFilter.Counter) > 0;
        Totals = _frontends.Index().ToImmutableDictionary(
            entry => entry.Item,
            entry => _beforeLoad.GetValueOrDefault(entry.Item) + new PathTotals(
                Of($"untracked{entry.Index}"), Of($"translated{entry.Index}"), Of($"routed{entry.Index}"), Of($"passed{entry.Index}")));

        long Of(string counter) => packets.GetValueOrDefault(counter);
    }
}
