namespace HaActors.Host.Revisions;

/// <summary>What it takes to apply one difference between a node's file and the cluster's. Each member includes the earlier ones.</summary>
internal enum MergeConsent
{
    /// <summary>It is the operator's change.</summary>
    None,

    /// <summary>The file may be stale, unless all nodes have it.</summary>
    SameOnAllNodes,

    /// <summary>It brings back a revoked entry, perhaps on purpose.</summary>
    Explicit,

    /// <summary>The file is merely stale, so only <c>config publish FILE</c> applies it.</summary>
    WholeFile,
}

/// <summary>Applies the changes of a node's password file or admitting list to the cluster's version, entry by entry.</summary>
internal sealed class EntryMerge
{
    private readonly OriginalFile _file;
    private readonly byte[] _content, _clusterContent;
    private readonly EntryFile _local, _cluster;
    private readonly EntryFile? _earlier;
    private readonly FileLog _log;
    private readonly Deployment? _deployment;
    private readonly bool _isRepeated, _sharesEntry;
    private readonly HashSet<string> _superseded;
    private readonly Dictionary<string, MergeConsent> _differences;

    /// <param name="earlier">The node's file before its change. Null if it is new, or that content is unknown.</param>
    /// <param name="deployment">Null for a reload.</param>
    public EntryMerge(OriginalFile file, byte[] cluster, byte[]? earlier, FileLog log, Deployment? deployment)
    {
        _file = file;
        _content = file.Read();
        _clusterContent = cluster;
        _local = new EntryFile(file.Kind, _content);
        _cluster = new EntryFile(file.Kind, cluster);
        _earlier = earlier is null ? null : new EntryFile(file.Kind, earlier);
        _log = log;
        _deployment = deployment;
        _isRepeated = log.HasRolledBack(file.Seen);
        _sharesEntry = _local.Keys.Any(IsSame);
        _superseded = FindSuperseded();
        _differences = _local.Keys.Union(_cluster.Keys).Where(key => !IsSame(key)).ToDictionary(key => key, Classify);
    }

    public bool IsConflict => _differences.Values.Any(NeedsConsent);

    public bool RestoresRevoked => _differences.ContainsValue(MergeConsent.Explicit);

    /// <summary>True if the file has nothing to apply. With an export, an unchanged file never brings a revoked entry back.</summary>
    public bool IsStale =>
        ((_differences.Count > 0 || !_file.IsChanged) && _differences.Values.All(need => need == MergeConsent.WholeFile))
        || (_deployment is { IsExport: true } && !_file.IsChanged && RestoresRevoked);

    public string Differences => Describe(_differences.Keys);

    public string Conflicts => Describe(Select(NeedsConsent));

    /// <summary>Returns the file with the content to publish.</summary>
    public OriginalFile Apply(MergeConsent consent)
    {
        var leftOut = Select(need => need > consent).ToHashSet();
        return _file with
        {
            Merged = Join(leftOut),
            LeftOut = Describe(leftOut),
            Undone = Describe(Select(need => need <= consent).Where(key => _differences[key] != MergeConsent.None || IsUntouched(key))),
        };
    }

    private static bool NeedsConsent(MergeConsent need) => need is MergeConsent.SameOnAllNodes or MergeConsent.Explicit;

    private MergeConsent Classify(string key)
    {
        if (_local.Find(key) is not { } line)
            return ClassifyRemoval(key);
        var revocation = _log.Find(line.Entry);
        var current = _cluster.Find(key);
        if (revocation is { IsRolledBack: true } && Overrides(revocation) && _log.Find(current?.Entry ?? key) is { IsRolledBack: true })
            return MergeConsent.None;
        if (_earlier is null)
            return ClassifyInNewFile(key, isRevoked: revocation is not null);

        // A checkout may be outdated, or may revert the commit that another node has deployed.
        if (_earlier.Count(line) >= _local.Count(line))
            return current is null && Overrides(_log.Find(key) ?? _log.Initial) ? MergeConsent.Explicit : MergeConsent.WholeFile;
        // The file may have been on its way during the revocation, and a repository does not know of one that was made by hand.
        if (revocation is not null && (revocation.Revision > _file.SeenAt || (_deployment is not null && revocation.Deployed is null)))
            return MergeConsent.Explicit;
        // A new password is no decision to admit a user whom another node has deleted.
        return current is null && _earlier.Has(key) ? MergeConsent.SameOnAllNodes : MergeConsent.None;
    }

    private MergeConsent ClassifyInNewFile(string key, bool isRevoked)
    {
        if (isRevoked)
            return _cluster.Has(key) && _file.Seen.Length == 0 ? MergeConsent.WholeFile : MergeConsent.Explicit;
        var isDeleted = !_cluster.Has(key) && _log.Find(key) is not null;
        return isDeleted || !_log.IsComplete ? MergeConsent.SameOnAllNodes : MergeConsent.None;
    }

    /// <summary>A user whom this node never had is dropped only with consent, because the password would be lost.</summary>
    private MergeConsent ClassifyRemoval(string key)
    {
        var addition = _log.Find(key);
        var unseen = _file.Kind == FileKind.Passwords ? MergeConsent.SameOnAllNodes : MergeConsent.None;
        // Hashes are salted, so a file that shares one is a copy, and not from htpasswd -c.
        if (_earlier is null)
            return _sharesEntry && _log.IsComplete && addition is null ? MergeConsent.None : unseen;
        if (_earlier.Has(key))
            return MergeConsent.None;
        if (!_superseded.Contains(key) && !Overrides(addition ?? _log.Initial))
            return MergeConsent.WholeFile;
        return _isRepeated && addition is { IsRolledBack: true } ? MergeConsent.None : unseen;
    }

    private byte[] Join(HashSet<string> leftOut)
    {
        if (leftOut.Count == 0)
            return _content;
        if (leftOut.Count == _differences.Count)
            return _clusterContent;
        var own = _local.Lines.Select(line => leftOut.Contains(line.Key) ? _cluster.Find(line.Key) : line).OfType<EntryLine>();
        return EntryFile.Join(own.Concat(_cluster.Lines.Where(line => leftOut.Contains(line.Key) && !_local.Has(line.Key))));
    }

    /// <summary>Returns the cluster's successors of the entries that this node replaces too, as in a second rotation of a key.</summary>
    private HashSet<string> FindSuperseded()
    {
        if (_file.Kind == FileKind.Passwords || _earlier is null)
            return [];
        // Generated lists of addresses gain and lose unrelated entries together, so only one that is overwritten whole counts.
        if (_file.Kind == FileKind.AllowList && (_sharesEntry || _earlier.Keys.Any(key => _local.Has(key) || _cluster.Has(key))))
            return [];
        var revocations = _earlier.Keys.Where(key => !_local.Has(key) && !_cluster.Has(key)).Select(_log.Find).ToHashSet();
        var unseen = _cluster.Keys.Where(key => !_earlier.Has(key) && !_local.Has(key)).ToList();
        var successors = unseen.FindAll(key => revocations.Contains(_log.Find(key)));
        // A successor may also have been added before the revocation, or have been replaced in turn, unless it has replaced another key.
        var otherRevocations = _local.Keys.Where(key => _earlier.Has(key) && !_cluster.Has(key)).Select(_log.Find).ToHashSet();
        if (successors.Count == 0)
            successors = unseen.FindAll(key => !otherRevocations.Contains(_log.Find(key)));
        var added = _local.Keys.Count(key => !_earlier.Has(key) && !_cluster.Has(key));
        return revocations.Count > 0 && successors.Count <= added ? [.. successors] : [];
    }

    private bool Overrides(ChangeCause cause) => _deployment?.Overrides(cause, _file, _isRepeated) == true;

    private bool IsSame(string key) => _local.Find(key)?.Value == _cluster.Find(key)?.Value;

    private bool IsUntouched(string key) => _local.Find(key)?.Value == _earlier?.Find(key)?.Value;

    private IEnumerable<string> Select(Func<MergeConsent, bool> matches) =>
        _differences.Where(each => matches(each.Value)).Select(each => each.Key);

    private string Describe(IEnumerable<string> keys) => EntryFile.Describe(_file.Kind, keys, _local, _cluster);
}
