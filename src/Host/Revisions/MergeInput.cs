namespace HaActors.Host.Revisions;

/// <summary>The three parsed versions of a file and its history, from which the facts about each differing entry follow.</summary>
/// <param name="Earlier">The node's file before its change. Null if it is new, or that content is unknown.</param>
/// <param name="Deployment">Null for a reload.</param>
internal sealed record MergeInput(
    OriginalFile File, EntryFile Local, EntryFile Cluster, EntryFile? Earlier, FileLog Log, Deployment? Deployment)
{
    public IEnumerable<(string Key, EntryFacts Facts)> ListDifferences()
    {
        var isRepeated = Log.HasRolledBack(File.Seen);
        var sharesEntry = Local.Keys.Any(key => Local.HasSame(key, Cluster));
        var superseded = FindSuperseded(sharesEntry);
        return Local.ListDifferences(Cluster).Select(key => (key, Collect(key)));

        EntryFacts Collect(string key)
        {
            var line = Local.Find(key);
            var keyChange = Log.Find(key);
            var revocation = line is null ? null : Log.Find(line.Entry);
            return new EntryFacts(FindLocalChange(key))
            {
                IsUser = File.Kind == FileKind.Passwords,
                IsReload = Deployment is null,
                IsFirstFile = File.Seen.Length == 0,
                SharesEntry = sharesEntry,
                IsLogComplete = Log.IsComplete,
                IsKeyInCluster = Cluster.Has(key),
                IsKeyLogged = keyChange is not null,
                IsOverridden = Overrides(keyChange ?? Log.Initial),
                IsRevoked = revocation is not null,
                MayMissRevocation = revocation?.Revision > File.SeenAt || (Deployment is not null && revocation is { Deployed: null }),
                IsSuperseded = superseded.Contains(key),
                RepeatsDeployment = line is null ? isRepeated && keyChange is { IsRolledBack: true } : RepeatsAddition(key, revocation),
                RepeatsOwnChange = keyChange?.HasUndone(File.SeenAt) == true,
            };
        }

        bool RepeatsAddition(string key, ChangeCause? revocation) => revocation is { IsRolledBack: true } && Overrides(revocation)
            && Log.Find(Cluster.Find(key)?.Entry ?? key) is { IsRolledBack: true };

        bool Overrides(ChangeCause cause) => Deployment?.Overrides(cause, File, isRepeated) == true;
    }

    private LocalChange FindLocalChange(string key)
    {
        if (Earlier is null)
            return Local.Has(key) ? LocalChange.InNewFile : LocalChange.NotInNewFile;
        if (Local.Find(key) is not { } line)
            return Earlier.Has(key) ? LocalChange.Removed : LocalChange.Absent;
        if (Earlier.Count(line) >= Local.Count(line))
            return LocalChange.Kept;
        return Earlier.Has(key) ? LocalChange.Rewritten : LocalChange.Added;
    }

    /// <summary>See <see cref="EntryFacts.IsSuperseded"/>.</summary>
    private HashSet<string> FindSuperseded(bool sharesEntry)
    {
        if (File.Kind is FileKind.Passwords or FileKind.UserMap || Earlier is null)
            return [];
        // Generated lists of addresses gain and lose unrelated entries together, so only one that is overwritten whole counts.
        if (File.Kind == FileKind.AllowList && (sharesEntry || Earlier.Keys.Any(key => Local.Has(key) || Cluster.Has(key))))
            return [];
        var revocations = Earlier.Keys.Where(key => !Local.Has(key) && !Cluster.Has(key)).Select(FindCommand).ToHashSet();
        var unseen = Cluster.Keys.Where(key => !Earlier.Has(key) && !Local.Has(key)).ToList();
        var successors = unseen.FindAll(key => revocations.Contains(FindCommand(key)));
        // A successor may also have been added before the revocation, or have been replaced in turn, unless it has replaced another key.
        var otherRevocations = Local.Keys.Where(key => Earlier.Has(key) && !Cluster.Has(key)).Select(FindCommand).ToHashSet();
        if (successors.Count == 0)
            successors = unseen.FindAll(key => !otherRevocations.Contains(FindCommand(key)));
        var added = Local.Keys.Count(key => !Earlier.Has(key) && !Cluster.Has(key));
        return revocations.Count > 0 && successors.Count <= added ? [.. successors] : [];
    }

    // A rollback of several revisions counts as one command.
    private ChangeCause? FindCommand(string key) => Log.Find(key) is { } cause ? cause with { MadeIn = null } : null;
}
