using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>Decides which of the cluster's changes a file would undo, if it is not based on the current version. Pure.</summary>
/// <param name="earlier">The node's file before its change. Null if the file is new, or that content is unknown.</param>
internal sealed class EntryComparison(OriginalFile file, EntryFile local, EntryFile cluster, EntryFile? earlier, FileLog log)
{
    private readonly List<string> _differences = [.. local.ListDifferences(cluster)];

    /// <summary>Only for a password file.</summary>
    public PasswordComparison Passwords => field ??= new(file, local, cluster, earlier, log);

    /// <summary>Returns the keys that prevent a reload.</summary>
    public IEnumerable<string> ListUndone() => _differences.Where(IsUndone);

    /// <summary>
    /// Returns the keys that prevent a deployment. It may repeat one that was rolled back. With an unchanged file it may also revert an
    /// earlier one, except where that has revoked access.
    /// </summary>
    public IEnumerable<string> ListUndone(Deployment deployment) =>
        from key in ListUndone()
        let cause = FindLastChange(key)
        let mayRevert = !file.IsChanged && !(local.Has(key) && file.Kind.GrantsAccess())
        where !(Overrides(deployment, cause) && (cause.IsRolledBack || mayRevert))
        select key;

    /// <summary>Whether a deployment sends the unchanged file, because an earlier one or its rollback has outdated it.</summary>
    public bool IsSentBy(Deployment deployment)
    {
        var causes = _differences.ConvertAll(FindLastChange);
        return causes.Where(cause => cause.IsRolledBack).Concat(causes.OrderBy(cause => cause.Revision).TakeLast(1))
            .Any(cause => Overrides(deployment, cause));
    }

    /// <summary>Whether the file is new, and in conflict only because it lacks some entries that have never changed.</summary>
    public bool IsNewAndShorter(List<string> undone) => file.Seen.Length == 0 && log.IsComplete && local.Keys.Any(cluster.Has)
        && undone.Count > 0 && undone.TrueForAll(key => !local.Has(key) && !HasChanged(key));

    private bool IsUndone(string key)
    {
        if (earlier is null && file.Seen.Length > 0)
            return true;
        var isOnBothSides = local.Has(key) && cluster.Has(key);
        if (isOnBothSides && file.Kind == FileKind.Passwords)
            return Passwords.IsUndone(key);
        if (HasChanged(isOnBothSides ? cluster.EntryOf(key) : key))
            return true;
        // A new file, as from htpasswd -c or from appending a line to a missing one, is not meant to drop the other entries.
        if (earlier is null)
            return !log.IsComplete || !local.Has(key);
        return isOnBothSides ? !cluster.HasSame(key, earlier) : cluster.Has(key) != earlier.Has(key);
    }

    private bool HasChanged(string entry) => log.Find(entry)?.Revision > file.SeenAt;

    private ChangeCause FindLastChange(string key) =>
        new[] { key, local.EntryOf(key), cluster.EntryOf(key), FileLog.DoubtOf(local.EntryOf(key)) }
            .Select(log.Find).MaxBy(cause => cause?.Revision) ?? log.Initial;

    private bool Overrides(Deployment deployment, ChangeCause cause) => deployment.Overrides(cause, file, log);
}
