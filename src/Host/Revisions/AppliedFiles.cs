namespace HaActors.Host.Revisions;

/// <summary>Chooses between this node's and the cluster's version of each file that the text of a <c>config apply</c> names.</summary>
/// <param name="current">The cluster's files, by path.</param>
/// <param name="isForced">True for <c>--allow-removal</c>.</param>
internal sealed class AppliedFiles(FileVersions versions, Dictionary<string, byte[]> current, Deployment deployment, bool isForced)
{
    private readonly Dictionary<string, byte[]?> _contents = [];
    private readonly List<OriginalFile> _kept = [];
    private readonly List<OriginalFile> _refused = [];

    /// <summary>The files that are taken from this node, and differ from the cluster's.</summary>
    public List<OriginalFile> Taken { get; } = [];

    /// <summary>See <see cref="PublishedFiles.Describe"/>.</summary>
    public List<string> Published { get; } = [];

    /// <summary>Null unless a file needs the operator's consent.</summary>
    public StaleFile? Refusal => _refused.Count == 0
        ? null
        : new StaleFile($"This node's {FileChanges.Describe(_refused)} would undo a later change.", IsCertain: true)
        {
            Advice = "Correct the file, or get the cluster's version with haactors config fetch FILE.",
        };

    /// <summary>Null unless a file of this node is left out.</summary>
    public string? Warning => _kept.Count == 0
        ? null
        : $"Warning: not applied, because the cluster has a later version: {FileChanges.DescribeUnapplied(_kept)}. "
            + FileChanges.StaleAdvice;

    /// <summary>Returns the bundle with the chosen versions. Call it once.</summary>
    public ConfigBundle Choose(ConfigBundle bundle, FileChanges changes)
    {
        var named = bundle.ListFiles();
        var conflicts = changes.Conflicts.FindAll(file => named.ContainsKey(file.Path));
        foreach (var file in changes.Publishable.Where(file => named.ContainsKey(file.Path)))
            Take(file);
        foreach (var file in conflicts)
            Take(file.With(MergeConsent.Explicit));
        _refused.AddRange(conflicts.Where(file => file.Kind.GrantsAccess()));
        foreach (var file in changes.Stale.Where(file => named.ContainsKey(file.Path)))
            ChooseStale(file);
        TakePublished(bundle, changes);
        var newlyNamed = FileKinds.Of(bundle).Where(file => file.Value.GrantsAccess() && !current.ContainsKey(file.Key));
        foreach (var (path, kind) in newlyNamed.Where(file => !deployment.Publishes(file.Key)))
            RefuseRevoked(path, kind, named[path]);
        return bundle.WithFiles(_contents);
    }

    private void TakePublished(ConfigBundle bundle, FileChanges changes)
    {
        var files = PublishedFiles.Read(bundle, deployment, changes);
        var copies = bundle.FileSets.Values.SelectMany(set => set).ToLookup(file => file.Path, file => file.Content);
        foreach (var file in files.Where(file => copies[file.Path].Any(copy => !copy.AsSpan().SequenceEqual(file.Merged))))
            Take(file);
        Published.AddRange(PublishedFiles.Describe(files, changes, versions));
    }

    private void ChooseStale(OriginalFile file)
    {
        if (!current.TryGetValue(file.Path, out var cluster))
        {
            // The cluster has removed this certificate from its folder.
            if (!deployment.IsExport)
                _refused.Add(file);
            return;
        }

        file = FileChanges.AddUndoneEntries(file, cluster, versions);
        if (!file.Kind.GrantsAccess() && Replaces(file, cluster))
            Take(file);
        else
            Keep(file);
    }

    private bool Replaces(OriginalFile stale, byte[] cluster)
    {
        var log = versions.Logs.Of(stale.Path);
        var cause = log.Find(ConfigBundle.IdOf(cluster)) ?? log.Initial;
        if (stale.IsSuperseded)
            return stale.IsChanged && isForced && !deployment.IsExport;
        if (stale.KeyFile is not null && !cause.IsRolledBack)
            return false;
        return deployment.Overrides(cause, stale, log.HasRolledBack(stale.Digest)) || (cause.IsRolledBack && !deployment.IsExport);
    }

    /// <summary>A file that the configuration names again, after a pause, may be older than the cluster's last version.</summary>
    private void RefuseRevoked(string path, FileKind kind, byte[] content)
    {
        if (versions.FindLatest(path) is not { } latest)
            return;
        var (local, cluster) = (new EntryFile(kind, content), new EntryFile(kind, latest));
        var log = versions.Logs.Of(path);
        var revoked = local.Lines.Where(line => cluster.Count(line) == 0)
            .Where(line => log.Find(line.Entry) is not (null or { IsRolledBack: true, Deployed: not null }));
        if (new EntryReport(local, cluster).DescribeUndone(revoked.Select(line => line.Key)) is { Length: > 0 } undone)
            _refused.Add(new OriginalFile(path, OriginalState.Stale, "", "") { Undone = undone });
    }

    private void Take(OriginalFile file)
    {
        Taken.Add(file);
        _contents[file.Path] = file.ReadForCluster();
        if (file.KeyFile is { } key && key != file.Path)
            _contents[key] = (file with { Path = key, Digest = "" }).Read();
    }

    private void Keep(OriginalFile file)
    {
        _kept.Add(file);
        _contents[file.Path] = current[file.Path];
        if (file.KeyFile is { } key && current.TryGetValue(key, out var content))
            _contents[key] = content;
    }
}
