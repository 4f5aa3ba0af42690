namespace HaActors.Host.Revisions;

/// <summary>Finds the revision to which a rollback returns if the operator names none.</summary>
internal sealed class RollbackTargets(FileVersions versions, RevisionHistory history)
{
    /// <summary>The revision before the last change that such a rollback undoes. Null if there is none, or it is not stored.</summary>
    public Revision? Find(RollbackFiles files, bool restoresVariables)
    {
        var revisions = history.Revisions.Insert(0, Revision.OwnFiles);
        for (var at = revisions.Length - 1; at > 0; at--)
        {
            var (before, after) = (revisions[at - 1], revisions[at]);
            if (at == 1 && after.Parent.Length > 0)
                return null;
            if (!after.IsRenewal && IsUndone(before, after, files, restoresVariables))
                return before;
        }

        return null;
    }

    /// <summary>True if the bundles differ at most in their files and in the values of their variables.</summary>
    public static bool HaveSameText(ConfigBundle one, ConfigBundle other) =>
        one.HasSameText(other) || (one.Text == other.Text && TextVariables.ListChanged(one, other).Any());

    private bool IsUndone(Revision before, Revision after, RollbackFiles files, bool restoresVariables)
    {
        if (versions.TryRead(before.Bundle) is not { } old || versions.TryRead(after.Bundle) is not { } next)
            return true;
        if (after.TextId is null && !HaveSameText(old, next))
            return true;
        if (!TextVariables.ListChanged(old, next).Any())
            return files != RollbackFiles.Keep;
        var current = next.ListDigests();
        var changesFiles = old.ListDigests().Any(file => current.GetValueOrDefault(file.Key, file.Value) != file.Value);
        return restoresVariables || (changesFiles && files != RollbackFiles.Keep);
    }
}
