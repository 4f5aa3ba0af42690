using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>
/// Detects that a node's own file is about to undo what was applied on another node. <c>config apply</c> never rewrites the nodes' files,
/// so such a file still has a key's earlier value, or lacks the key.
/// </summary>
internal static class StaleFile
{
    private const int MaxListed = 4;

    /// <summary>Describes the changes that would be undone. Null if there are none, or if the file is not one of the node's own.</summary>
    /// <param name="file">The full path of the file that is applied.</param>
    /// <param name="next">Its values.</param>
    /// <param name="running">The node's active configuration.</param>
    public static string? Describe(string file, ConfigObject next, ConfigResult running, RevisionStore store)
    {
        if (running.Overlay is null || !running.Own!.Files.Contains(file) || store.Baseline is not { } baseline)
            return null;

        var local = LocalKeys.Of(running.Own.Root);
        var proposed = IgnoredEdits.DigestsOf(next, local);
        var current = IgnoredEdits.DigestsOf(running.Overlay.Written, local);
        var reverted = current.Keys.Union(baseline.Keys)
            .Where(key => Differs(key, current, baseline) && !Differs(key, proposed, baseline)).ToHashSet();

        // A key belongs to the latest revision that changed it. Undoing a change that was made on this node is taken to be deliberate.
        var revisions = store.History.Revisions;
        for (var at = revisions.Length - 1; at >= 0 && reverted.Count > 0; at--)
        {
            var before = at > 0 && store.Unpack(revisions[at - 1].Bundle) is { } parent
                ? IgnoredEdits.DigestsOf(parent.Written, local)
                : baseline;
            var changed = reverted.Where(key => Differs(key, current, before)).Order(StringComparer.Ordinal).ToList();
            if (changed.Count > 0 && revisions[at] is var revision && revision.Node != running.Settings!.Services.Node.Name)
            {
                return $"{file} is out of date and would undo cluster revision {revision.Number}, which {revision.Issuer} applied on "
                    + $"{revision.Node}: {NameList.Format(changed, MaxListed)}.";
            }

            reverted.ExceptWith(changed);
        }

        return null;
    }

    private static bool Differs(string key, Dictionary<string, string> one, Dictionary<string, string> other) =>
        one.GetValueOrDefault(key) != other.GetValueOrDefault(key);
}
