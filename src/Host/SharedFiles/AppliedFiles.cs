using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>Chooses between this node's and the cluster's version of each file that the text of a <c>config apply</c> names.</summary>
/// <param name="current">The cluster's files, by path.</param>
/// <param name="isForced">True for <c>--allow-removal</c>.</param>
internal sealed class AppliedFiles(FileVersions versions, Dictionary<string, byte[]> current, Deployment deployment, bool isForced)
{
    private readonly Dictionary<string, byte[]?> _contents = [];
    private readonly List<OriginalFile> _kept = [];
    private readonly List<OriginalFile> _removed = [];
    private readonly List<string> _warnings = [];

    /// <summary>The files that are taken from this node, and differ from the cluster's.</summary>
    public List<OriginalFile> Taken { get; } = [];

    /// <summary>See <see cref="PublishedFiles.Describe"/>.</summary>
    public List<string> Published { get; } = [];

    /// <summary>Null unless a certificate that the cluster has removed from its folder would return.</summary>
    public StaleFile? Refusal => _removed.Count == 0
        ? null
        : new StaleFile($"This node's {FileChanges.NamesOf(_removed)} would undo a later change.", IsCertain: true)
        {
            Advice = "Delete the file.",
        };

    /// <summary>A line for the files of this node that are left out.</summary>
    public IEnumerable<string> Warnings => _kept.Count == 0
        ? _warnings
        : _warnings.Prepend(
            $"Warning: not applied, because the cluster has a later version: {FileChanges.Describe(_kept)}. {FileChanges.StaleAdvice}");

    /// <summary>Returns the bundle with the chosen versions. Call it once.</summary>
    /// <exception cref="RevisionException">A file is in conflict.</exception>
    public ConfigBundle Choose(ConfigBundle bundle, FileChanges changes)
    {
        var named = bundle.ListFiles();
        var conflicts = changes.Conflicts.FindAll(file => named.ContainsKey(file.Path));
        var newlyNamed = FileKinds.Of(bundle).Where(file => file.Value.GrantsAccess() && !current.ContainsKey(file.Key));
        foreach (var (path, kind) in newlyNamed.Where(file => !deployment.Publishes(file.Key)))
            conflicts.AddRange(FindRevoked(path, kind, named[path]));
        if (FileChanges.DescribeConflicts(conflicts) is { } conflict)
            throw new RevisionException($"{conflict} With config apply, --publish FILE overrules too.\nNothing was changed.");

        foreach (var file in changes.Publishable.Where(file => named.ContainsKey(file.Path)))
            Take(file);
        foreach (var (file, rejection) in changes.Rejected.Where(each => named.ContainsKey(each.Key.Path)))
            ChooseRejected(file, rejection);
        foreach (var file in changes.Stale.Where(file => named.ContainsKey(file.Path)))
            ChooseStale(file);
        TakePublished(bundle, changes);
        return bundle.WithFiles(_contents);
    }

    private void TakePublished(ConfigBundle bundle, FileChanges changes)
    {
        var files = PublishedFiles.Read(bundle, deployment, changes);
        var copies = bundle.FileSets.Values.SelectMany(set => set).ToLookup(file => file.Path, file => file.Content);
        foreach (var file in files.Where(file => copies[file.Path].Any(copy => ConfigBundle.IdOf(copy) != file.Digest)))
            Take(file);
        foreach (var folder in PublishedFiles.ListUnmatched(bundle, deployment))
            _warnings.Add($"note: --publish {folder}: the configuration names no shared file in this folder");
        Published.AddRange(PublishedFiles.Describe(files, changes, versions));
    }

    private void ChooseRejected(OriginalFile file, string rejection)
    {
        if (deployment.Publishes(file.Path))
        {
            Take(file);
            return;
        }

        Keep(file);
        _warnings.Add($"Warning: {rejection}");
    }

    private void ChooseStale(OriginalFile file)
    {
        if (!current.TryGetValue(file.Path, out var cluster))
        {
            if (!deployment.IsExport)
                _removed.Add(file);
        }
        else if (!file.Kind.HasEntries() && Replaces(file, cluster))
        {
            Take(file);
        }
        else
        {
            Keep(file);
            _kept.Add(file);
        }
    }

    private bool Replaces(OriginalFile stale, byte[] cluster)
    {
        var log = versions.Logs.Of(stale.Path);
        var cause = log.Find(ConfigBundle.IdOf(cluster)) ?? log.Initial;
        if (stale.IsSuperseded)
            return stale.IsChanged && isForced && !deployment.IsExport;
        if (stale.KeyFile is not null && !cause.IsRolledBack)
            return false;
        return deployment.Overrides(cause, stale, log) || (cause.IsRolledBack && !deployment.IsExport);
    }

    /// <summary>A file that the configuration names again, after a pause, may be older than the cluster's last version.</summary>
    private OriginalFile[] FindRevoked(string path, FileKind kind, byte[] content)
    {
        if (versions.FindLatest(path) is not { } latest)
            return [];
        var (local, cluster) = (new EntryFile(kind, content), new EntryFile(kind, latest));
        var log = versions.Logs.Of(path);
        var revoked = local.Keys.Where(key => !local.HasSame(key, cluster))
            .Where(key => log.Find(local.EntryOf(key)) is not (null or { IsRolledBack: true, Deployed: not null }));
        var undone = new EntryReport(local, cluster).DescribeUndone(revoked);
        return undone.Length > 0 ? [new OriginalFile(path, OriginalState.Stale, "", "") { Undone = undone }] : [];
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
        _contents[file.Path] = current[file.Path];
        if (file.KeyFile is { } key && current.TryGetValue(key, out var content))
            _contents[key] = content;
    }
}
