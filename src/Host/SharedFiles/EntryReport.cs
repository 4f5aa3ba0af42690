using HaActors.Actors.Common;
using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>Describes entries that differ between a file and the cluster's version. Secret keys are only counted.</summary>
internal sealed class EntryReport(EntryFile local, EntryFile cluster)
{
    private const int MaxListed = 10, MaxKeyLength = 80;

    /// <summary>What the file would do, for example "restores bob; drops carol".</summary>
    public string DescribeUndone(IEnumerable<string> keys) => Format(keys, key => (local.Has(key), cluster.Has(key)) switch
    {
        (true, true) => "changes",
        (true, false) => "restores",
        _ => "drops",
    });

    /// <summary>All differences, for example "restores revoked bob; drops carol; adds dave".</summary>
    public string DescribeReplacement(FileLog log)
    {
        // Long lists are cut, so those entries come first that were last changed outside a deployment.
        var keys = local.ListDifferences(cluster).OrderByDescending(key => log.Find(key) is { Deployed: null });
        return Format(keys, key => (local.Has(key), cluster.Has(key), log.Find(local.EntryOf(key))) switch
        {
            (false, _, _) => "drops",
            (_, false, _) => log.Find(key) is null ? "adds" : "restores revoked",
            (_, _, null) => "changes",
            _ => local.Kind == FileKind.Passwords ? "restores a revoked password of" : "restores an earlier value of",
        });
    }

    public string FormatKeys(List<string> keys) => local.Kind switch
    {
        FileKind.SecretList or FileKind.KeyList or FileKind.KeyMap => keys.Count == 1 ? "1 entry" : $"{keys.Count} entries",
        _ => NameList.Format(keys.Select(key => key.Length > MaxKeyLength ? $"{key[..MaxKeyLength]}..." : key), MaxListed),
    };

    private string Format(IEnumerable<string> keys, Func<string, string> labelOf) =>
        string.Join("; ", keys.GroupBy(labelOf).Select(same => $"{same.Key} {FormatKeys([.. same])}"));
}
