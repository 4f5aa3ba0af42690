using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>
/// A file that is about to undo what was applied from another text. <c>config apply</c> never rewrites files, so such a file still has a
/// key's earlier value, or lacks the key.
/// </summary>
/// <param name="IsCertain">False if the file's past is unknown, so that a script may have undone the change on purpose.</param>
internal sealed record StaleFile(string Description, bool IsCertain)
{
    private const int MaxListed = 4;

    /// <summary>How to continue without undoing anything.</summary>
    public string Advice { get; init; } = "Use haactors edit, or start from config export.";

    /// <summary>Examines a text that was not exported. Returns null if nothing would be undone.</summary>
    /// <param name="next">The values of the text.</param>
    /// <param name="running">The node's active configuration.</param>
    public static StaleFile? Find(ConfigText text, ConfigObject next, ConfigResult running, RevisionStore store)
    {
        var file = text.FullPath.Length > 0 ? text.FullPath : "The text";
        if (running.Overlay is null || store.Baseline is not { } baseline)
            return null;
        if (running.Own!.Files.Contains(file))
        {
            return FindUndone(next, baseline, running, store) is { } undone
                ? new StaleFile($"{file} is out of date and would undo {undone}.", IsCertain: true)
                : null;
        }

        // Any other file is presumably the one that was last applied on this node.
        if (store.History.Revisions.LastOrDefault(revision => IsFromLocalFile(revision, running)) is { } last)
            baseline = IgnoredEdits.DigestsOf(last, LocalKeys.Of(running.Own.Root), store) ?? baseline;
        return FindUndone(next, baseline, running, store) is { } lost ? new StaleFile($"{file} undoes {lost}.", IsCertain: false) : null;
    }

    public static string Describe(Revision revision) =>
        $"cluster revision {revision.Number}, which {revision.Issuer} applied on {revision.Node}";

    private static string? FindUndone(ConfigObject next, Dictionary<string, string> baseline, ConfigResult running, RevisionStore store)
    {
        var local = LocalKeys.Of(running.Own!.Root);
        var proposed = IgnoredEdits.DigestsOf(next, local);
        var current = IgnoredEdits.DigestsOf(running.Overlay!.Written, local);
        var reverted = current.Keys.Union(baseline.Keys)
            .Where(key => Differs(key, current, baseline) && !Differs(key, proposed, baseline)).ToHashSet();

        // A key belongs to the latest revision that changed it. Undoing a change that was made on this node is taken to be deliberate.
        var revisions = store.History.Revisions;
        for (var at = revisions.Length - 1; at >= 0 && reverted.Count > 0; at--)
        {
            var before = IgnoredEdits.DigestsOf(at > 0 ? revisions[at - 1] : Revision.OwnFiles, local, store) ?? baseline;
            var changed = reverted.Where(key => Differs(key, current, before)).Order(StringComparer.Ordinal).ToList();
            if (changed.Count > 0 && !IsFromLocalFile(revisions[at], running))
                return $"{Describe(revisions[at])}: {NameList.Format(changed, MaxListed)}";
            reverted.ExceptWith(changed);
        }

        return null;
    }

    private static bool IsFromLocalFile(Revision revision, ConfigResult running) =>
        revision.Node == running.Settings!.Services.Node.Name && revision is { Origin: null, TextId: null };

    private static bool Differs(string key, Dictionary<string, string> one, Dictionary<string, string> other) =>
        one.GetValueOrDefault(key) != other.GetValueOrDefault(key);
}
