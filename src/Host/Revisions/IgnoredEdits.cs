using System.Collections.Immutable;
using System.Text;
using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>
/// The edits on this machine that have no effect while it runs a revision. A key counts if the node's file differs both from the revision
/// and from the baseline, so a file that is merely older than the revision is not reported.
/// </summary>
/// <param name="Baseline">For each shared key of the node's file, a digest of the last value that was in effect.</param>
internal sealed record IgnoredEdits(ImmutableArray<string> Keys, Dictionary<string, string>? Baseline)
{
    public static readonly IgnoredEdits None = new([], null);

    private const int DigestLength = 16, MaxListed = 4;

    /// <summary>Null if there are no such edits.</summary>
    public string? Message => Keys.IsEmpty
        ? null
        : $"Not applied: {NameList.Format(Keys, MaxListed)}. "
            + "Change shared keys with haactors edit or haactors config apply, or undo the edit and reload.";

    /// <param name="read">A valid configuration with an overlay.</param>
    /// <param name="baseline">Null if the node's file has been in effect until now.</param>
    public static IgnoredEdits Find(ConfigResult read, Dictionary<string, string>? baseline, RevisionStore store)
    {
        var local = LocalKeys.Of(read.Own!.Root);
        var own = DigestsOf(read.Own.Root, local);
        // Removing all shared keys from the file is a cleanup, not an attempt to change the cluster.
        if (baseline is null || own.Count == 0)
            return new IgnoredEdits([], own);

        var applied = DigestsOf(read.Overlay!.Written, local);
        var edited = own.Keys.Union(baseline.Keys).Where(key => Differs(key, baseline) && Differs(key, applied)).ToHashSet();
        // Configuration management may put the file from before the join on every node. That file lacks the VIP that invite has added, and
        // gives a newcomer the values of an earlier revision.
        if (!own.Keys.Any(IsOfVip))
            edited.RemoveWhere(IsOfVip);
        foreach (var revision in store.History.Revisions.TakeWhile(_ => !edited.All(baseline.ContainsKey)))
        {
            if (DigestsOf(revision, local, store) is { } earlier)
                edited.RemoveWhere(key => !baseline.ContainsKey(key) && !Differs(key, earlier));
        }

        // Another value of a variable is no edit.
        foreach (var same in edited.Count > 0 ? ListReadings(read.Own, local, store) : [])
            edited.RemoveWhere(key => IsSame(key, same, baseline) || IsSame(key, same, applied));

        var next = own.Where(key => !edited.Contains(key.Key)).Concat(baseline.Where(key => edited.Contains(key.Key)));
        return new IgnoredEdits([.. edited.Order(StringComparer.Ordinal)], next.ToDictionary());

        bool Differs(string key, Dictionary<string, string> other) => !IsSame(key, own, other);

        static bool IsOfVip(string key) => key.StartsWith("ha.vips.", StringComparison.Ordinal);
    }

    /// <summary>Null if this node lacks the bundle, as it may just after joining.</summary>
    public static Dictionary<string, string>? DigestsOf(Revision revision, LocalKeys local, RevisionStore store) =>
        revision.Bundle.Length > 0 && store.HasIntactBundle(revision.Bundle)
            ? DigestsOf(store.ReadBundle(revision.Bundle)!.ToOverlay("", _ => "").Written, local)
            : null;

    /// <summary>A digest of the value of each shared key.</summary>
    public static Dictionary<string, string> DigestsOf(ConfigObject root, LocalKeys local)
    {
        var isLocal = local.ForPathsIn(root);
        return WrittenValue.FromTree(root).Where(value => !isLocal(value.Path))
            .GroupBy(value => value.Path.Split('[')[0], value => value.Value)
            .ToDictionary(key => key.Key, key => ConfigBundle.IdOf(Encoding.UTF8.GetBytes(string.Join('\0', key)))[..DigestLength]);
    }

    private static bool IsSame(string key, Dictionary<string, string> one, Dictionary<string, string> other) =>
        one.GetValueOrDefault(key) == other.GetValueOrDefault(key);

    /// <summary>Returns the digests of the node's file with the variables of each listed revision.</summary>
    private static IEnumerable<Dictionary<string, string>> ListReadings(ConfigDocument own, LocalKeys local, RevisionStore store) =>
        from text in new[] { own.LoadText() }.OfType<ConfigText>()
        where text.Errors.IsEmpty && TextVariables.ListShared(text, local).Count > 0
        from values in store.History.Bundles.Select(id => store.Versions.TryRead(id)?.Variables).OfType<Dictionary<string, string?>>()
        let root = ConfigTree.Parse(text.WithVariables(values), [])
        where root is not null
        select DigestsOf(root, local);
}
