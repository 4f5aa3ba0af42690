using HaActors.Actors.Common;

namespace HaActors.Host.Revisions;

/// <summary>Describes entries that differ between a node's file and the cluster's. Secret keys are only counted.</summary>
internal sealed class EntryReport(EntryFile local, EntryFile cluster)
{
    private const int MaxListed = 10, MaxKeyLength = 80;

    /// <summary>What the node's file would do, for example "restores bob; drops carol".</summary>
    public string DescribeUndone(IEnumerable<string> keys) => Format(keys, key => (local.Has(key), cluster.Has(key)) switch
    {
        (true, true) => "changes",
        (true, false) => "restores",
        _ => "drops",
    });

    /// <summary>What holds because the differences were not applied, for example "not admitted: bob; still admitted: carol".</summary>
    public string DescribeLeftOut(IEnumerable<string> keys, FileLog log) => Format(keys, key => local.Find(key) switch
    {
        _ when local.Kind == FileKind.UserMap => "not moved:",
        null => "still admitted:",
        _ when !cluster.Has(key) => "not admitted:",
        _ when local.Kind != FileKind.Passwords => "the cluster's value stays:",
        var line when log.Find(line.Entry) is { IsRolledBack: true } => "old password still valid:",
        _ => "the cluster's password still valid:",
    });

    /// <summary>All differences, for example "restores revoked bob; drops carol; adds dave".</summary>
    public string DescribeReplacement(FileLog log)
    {
        // Long lists are cut, so those entries come first that were last changed outside a deployment.
        var keys = local.ListDifferences(cluster).OrderByDescending(key => log.Find(key) is { Deployed: null });
        return Format(keys, key => local.Find(key) switch
        {
            null => "drops",
            _ when !cluster.Has(key) => log.Find(key) is null ? "adds" : "restores revoked",
            var line when log.Find(line.Entry) is null => "changes",
            _ => local.Kind == FileKind.Passwords ? "restores a revoked password of" : "restores an earlier value of",
        });
    }

    private string Format(IEnumerable<string> keys, Func<string, string> labelOf) =>
        string.Join("; ", keys.GroupBy(labelOf).Select(same => $"{same.Key} {FormatKeys([.. same])}"));

    private string FormatKeys(List<string> keys) => local.Kind switch
    {
        FileKind.KeyList or FileKind.KeyMap => keys.Count == 1 ? "1 entry" : $"{keys.Count} entries",
        _ => NameList.Format(keys.Select(key => key.Length > MaxKeyLength ? $"{key[..MaxKeyLength]}..." : key), MaxListed),
    };
}
