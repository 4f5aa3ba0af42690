using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Names the keys in which other nodes' configurations differ from this node's. Reports carry only a hash; the digests of the keys are
/// fetched in pages, once for each different hash. Used by a single actor.
/// </summary>
internal sealed class ConfigComparison
{
    // A page of this many keys stays below Akka's frame size of 128 kB, even if each key path has 250 characters and JSON escapes every
    // character as six bytes.
    private const int KeysPerPage = 64;

    // Limits the number of keys accepted from a peer. The value follows from the maximum configuration size of 4 MB.
    private const int MaxKeys = 500_000;

    // The number of path elements in an entry such as "ha.frontends.www". An entry that one side lacks is reported once, not key by key.
    private const int EntryDepth = 3;

    private readonly Dictionary<string, KeyDownload> _downloads = [];

    /// <summary>Returns the reply to a peer, or null if this node's configuration has changed since the request.</summary>
    public static StatusMessages.ConfigKeys? GetKeyPage(ConfigFingerprint? own, StatusMessages.GetConfigKeys request) =>
        own?.Hash == request.Hash
            ? new StatusMessages.ConfigKeys(own.Hash, request.Offset, own.Keys.Length, [.. own.Keys.Skip(request.Offset).Take(KeysPerPage)])
            : null;

    /// <summary>The paths with different digests, in order.</summary>
    public static ImmutableArray<string> FindDifferences(IReadOnlyCollection<KeyDigest> one, IReadOnlyCollection<KeyDigest> other)
    {
        var common = one.SelectMany(Prefixes).Intersect(other.SelectMany(Prefixes)).ToHashSet();
        var differing = one.Except(other).Concat(other.Except(one));
        return
        [
            .. differing.Select(key => Prefixes(key).FirstOrDefault(prefix => !common.Contains(prefix), key.Path))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

        static IEnumerable<string> Prefixes(KeyDigest key)
        {
            var names = key.Path.Split('.');
            return Enumerable.Range(EntryDepth, Math.Max(0, names.Length - EntryDepth + 1))
                .Select(depth => string.Join('.', names[..depth]));
        }
    }

    /// <summary>
    /// Forgets configurations that no node has any more, and returns page requests for the configurations whose keys have not all been
    /// fetched yet.
    /// </summary>
    public List<(string Node, StatusMessages.GetConfigKeys Request)> Update(ClusterObservation observation)
    {
        var others = GroupDifferingNodes(observation).ToList();
        foreach (var hash in _downloads.Keys.Except(others.Select(same => same.Key)).ToList())
            _downloads.Remove(hash);
        foreach (var same in others)
            _downloads.TryAdd(same.Key, new KeyDownload());

        return [.. others.Where(same => !_downloads[same.Key].IsComplete)
            .Select(same => (same.First(), new StatusMessages.GetConfigKeys(same.Key, _downloads[same.Key].Keys.Count)))];
    }

    /// <summary>
    /// Stores a page and returns the request for the next one. Returns null if there is none or the page was a duplicate.
    /// </summary>
    public StatusMessages.GetConfigKeys? AddPage(StatusMessages.ConfigKeys page)
    {
        if (!_downloads.TryGetValue(page.Hash, out var download) || download.IsComplete || page.Offset != download.Keys.Count)
            return null;

        download.Keys.AddRange(page.Keys);
        download.IsComplete = page.Keys.IsEmpty || download.Keys.Count >= Math.Min(page.Total, MaxKeys);
        return download.IsComplete ? null : new StatusMessages.GetConfigKeys(page.Hash, download.Keys.Count);
    }

    /// <summary>One row for each configuration that differs from this node's, and one for differing tokens and logins.</summary>
    public IEnumerable<StatusMessages.ProblemRow> FindProblems(ClusterObservation observation) =>
        FindConfigDifferences(observation).Concat(FindAccessDifferences(observation));

    private static IEnumerable<StatusMessages.ProblemRow> FindAccessDifferences(ClusterObservation observation)
    {
        var digests = from report in observation.CurrentReports.OrderBy(each => each.Node, StringComparer.Ordinal)
                      from item in report.AccessDigests?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? []
                      group (report.Node, Item: item) by item.Split('=')[0];
        var differing = digests.Where(key => key.DistinctBy(each => each.Item).Count() > 1).ToList();
        if (differing.Count == 0)
            yield break;
        var keys = NameList.Format(differing.Select(key => $"ha.admin.http.{key.Key}"));
        var nodes = differing.SelectMany(key => key.DistinctBy(each => each.Item), (_, each) => each.Node).Distinct().ToImmutableArray();
        var text = $"the tokens or logins of {NameList.Format(nodes)} differ in {keys}, so a removed one may still work. "
            + "Make them equal with haactors edit --local, or list the key in ha.node.local-keys.";
        yield return new(ProblemKind.AccessDiffers, ProblemSeverity.Warning, text, "") { Nodes = nodes };
    }

    private IEnumerable<StatusMessages.ProblemRow> FindConfigDifferences(ClusterObservation observation) =>
        from same in GroupDifferingNodes(observation)
        let own = observation.Settings.Fingerprint!
        let ours = observation.CurrentReports.Where(report => report.ConfigHash == own.Hash)
            .Select(report => report.Node)
            .Union([observation.Self])
        let keys = _downloads.GetValueOrDefault(same.Key)?.DifferencesFrom(own) ?? []
        select new StatusMessages.ProblemRow(
            ProblemKind.ConfigDiffers,
            ProblemSeverity.Warning,
            $"the configuration of {NameList.Format(same)} differs from that of "
            + $"{NameList.Format(ours)}{(keys.IsEmpty ? "" : $" in {NameList.Format(keys, 10)}")}. "
            + GetAdvice(observation),
            "")
        {
            Nodes = [.. same],
        };

    private static string GetAdvice(ClusterObservation observation)
    {
        var kinds = observation.CurrentReports.SelectMany(report => report.Problems ?? []).Select(problem => problem.Kind).ToHashSet();
        if (kinds.Contains(ProblemKind.RevisionFork))
            return "See haactors config history, then run haactors config resolve.";
        return kinds.Contains(ProblemKind.RevisionOutdated)
            ? "Not all nodes run the same revision; see haactors config history."
            : "That is expected while a change is being applied. If it lasts, give all nodes the same files and reload.";
    }

    /// <summary>Groups the nodes whose configuration differs from this node's by their configuration hash.</summary>
    private static IEnumerable<IGrouping<string, string>> GroupDifferingNodes(ClusterObservation observation) =>
        from report in observation.CurrentReports
        where report.Node != observation.Self
            && report.ConfigHash is not null
            && observation.Settings.Fingerprint is { } own
            && report.ConfigHash != own.Hash
        group report.Node by report.ConfigHash!;

    private sealed class KeyDownload
    {
        private (string Hash, ImmutableArray<string> Keys)? _compared;

        public List<KeyDigest> Keys { get; } = [];

        public bool IsComplete { get; set; }

        public ImmutableArray<string> DifferencesFrom(ConfigFingerprint own)
        {
            if (IsComplete && _compared?.Hash != own.Hash)
                _compared = (own.Hash, FindDifferences(own.Keys, Keys));
            return _compared?.Keys ?? [];
        }
    }
}
