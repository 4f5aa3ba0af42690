using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Revisions;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>Finds the changes of the cluster that the text of a <c>config apply</c> lacks.</summary>
/// <param name="next">The bundle of the text.</param>
/// <param name="read">Returns the settings of a bundle, or for null those of the node's own file. Null if they are invalid here.</param>
internal sealed class LostChanges(
    ConfigText text, ConfigBundle next, ConfigResult running, RevisionStore store, Func<ConfigBundle?, NodeConfiguration?> read)
{
    private const int MaxListed = 4;

    private readonly RevisionHistory _history = store.History;
    private readonly LocalKeys _local = LocalKeys.Of(running.Own!.Root);
    private readonly Dictionary<string, SharedValues> _values = [];

    private string File => text.FullPath.Length > 0 ? text.FullPath : "The text";

    private SharedValues Proposed => field ??= ValuesOf(next);

    private IEnumerable<Revision> Texts => _history.Revisions.Where(revision => revision.TextId is null);

    /// <summary>
    /// Compares an exported text with the revisions since its export. A repository keeps the first line over many commits, so what other
    /// copies of the export have applied may be changed again, but not reverted.
    /// </summary>
    public StaleFile? FindSince(ExportedText export, string origin)
    {
        if (export.IsCurrent(_history, origin))
            return null;
        var own = _history.Revisions.LastOrDefault(revision => revision.Origin == origin);
        var copy = _history.Revisions.LastOrDefault(revision => revision == own || revision.ExportedAt == export.Number);
        var start = own is null ? FindBase(export, hasCopy: copy is not null) : ValuesOf(own);
        var current = ValuesOf(_history.Head);
        if (new TextChange(copy is null ? start : ValuesOf(copy), current).ListLost(Proposed) is [_, ..] foreign)
            return new StaleFile($"{File} is based on revision {export.Number} and would undo {Describe(foreign)}.", IsCertain: true);

        var byCopies = new TextChange(start, current);
        if (byCopies.ListLost(Proposed) is not [_, ..] lost)
            return null;
        var reverted = lost.FindAll(key => byCopies.IsUnknownTo(Proposed, key));
        if (reverted.Count == 0 && !Revokes(next))
            return new StaleFile($"{File} replaces values of {Describe(lost)}.", IsCertain: false);
        var undone = Describe(reverted.Count > 0 ? reverted : lost);
        return new StaleFile($"{File} is based on revision {export.Number} and would undo {undone}.", IsCertain: true)
        {
            Advice = "Start from config export. If the file is the only source of the configuration, delete its first line instead.",
        };
    }

    /// <summary>Finds a refusal that <c>haactors edit</c> has added since the last deployment, and that the text lacks.</summary>
    public StaleFile? FindEditedRefusal()
    {
        var deployment = Texts.LastOrDefault(revision => revision is { Origin: null, IsRollback: false });
        if (deployment is null && _history.Revisions is [{ Parent: "" }, ..])
            deployment = Revision.OwnFiles;
        var since = Texts.Where(revision => revision.Number > (deployment?.Number ?? 0)).ToList();
        if (!since.Exists(IsEdit))
            return null;

        var before = deployment is null ? SharedValues.None : ValuesOf(deployment);
        var edits = since.Zip(since.Select(ValuesOf).Prepend(before)).Where(each => IsEdit(each.First))
            .Select(each => new TextChange(each.Second, ValuesOf(each.First))).ToList();
        var lost = new TextChange(before, ValuesOf(_history.Head)).ListLost(Proposed);
        lost.RemoveAll(key => !edits.Exists(edit => edit.Changes(key)));
        if (lost.Count == 0 || !TextRevokes(next) || (deployment is not null && !TextRevokes(store.Versions.TryRead(deployment.Bundle))))
            return null;
        return new StaleFile($"{File} drops a refusal that an edit has added. It would undo {Describe(lost)}.", IsCertain: true)
        {
            Advice = "Copy that change from haactors config export.",
        };
    }

    private static bool IsEdit(Revision revision) => revision is { Comment: EditDraft.Comment, Origin: not null };

    /// <summary>Whether the cluster's configuration refuses clients that another one admits.</summary>
    private bool Revokes(ConfigBundle? other) =>
        read(other) is not { } settings || new Revocations(settings, running.Settings!.Services).Exist();

    /// <summary>Like <see cref="Revokes"/>, but with the cluster's versions of the files. Their changes have their own rules.</summary>
    private bool TextRevokes(ConfigBundle? other)
    {
        var files = store.Versions.TryRead(_history.Head.Bundle)?.ListFiles() ?? [];
        return Revokes(other?.WithFiles(files.ToDictionary(file => file.Key, byte[]? (file) => file.Value)));
    }

    /// <summary>Without any evidence, every key of the cluster counts as changed since the export.</summary>
    /// <param name="hasCopy">True if a copy of the export was applied, which had to contain the changes that are no longer stored.</param>
    private SharedValues FindBase(ExportedText export, bool hasCopy)
    {
        // The node's file may have been edited for the first revision, unless that came from an export.
        if (export.Number == 0 && _history.Revisions[0] is { Parent: "" } first)
            return first.Origin is null ? SharedValues.None : ValuesOf(Revision.OwnFiles);
        if (_history.Lineage.Contains(export.Id) && Texts.LastOrDefault(revision => revision.Number <= export.Number) is { } exported)
            return ValuesOf(exported);
        return hasCopy ? ValuesOf(Texts.First()) : SharedValues.None;
    }

    /// <summary>Names the keys, and the revision that has last changed one of them.</summary>
    private string Describe(List<string> keys)
    {
        var current = ValuesOf(_history.Head);
        var cause = Texts.Reverse().TakeWhile(revision => keys.TrueForAll(key => ValuesOf(revision).HasSame(key, current)))
            .LastOrDefault(_history.Head);
        return $"{StaleFile.Describe(cause)}: {NameList.Format(keys, MaxListed)}";
    }

    private SharedValues ValuesOf(Revision revision)
    {
        if (revision.Bundle.Length == 0)
            return SharedValues.Of(running.Own!.Root, _local);
        if (_values.TryGetValue(revision.Bundle, out var known))
            return known;
        return _values[revision.Bundle] = store.Versions.TryRead(revision.Bundle) is { } bundle ? ValuesOf(bundle) : SharedValues.None;
    }

    // Another value of a variable is no change of the text.
    private SharedValues ValuesOf(ConfigBundle bundle) =>
        SharedValues.Of(TextVariables.Evaluate(bundle, next.Variables ?? []) ?? bundle.ToOverlay("", _ => "").Written, _local);
}
