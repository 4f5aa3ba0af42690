namespace HaActors.Host.Revisions;

/// <summary>Chooses between this node's and the cluster's version of each file that the text of a <c>config apply</c> names.</summary>
/// <param name="current">The cluster's files, by path.</param>
/// <param name="isExport">True if the text refers to the cluster's files, so that an unchanged file never replaces one.</param>
/// <param name="isForced">True for <c>--allow-removal</c>.</param>
internal sealed class AppliedFiles(FileVersions versions, Dictionary<string, byte[]> current, bool isExport, bool isForced)
{
    private readonly Dictionary<string, byte[]?> _contents = [];
    private readonly List<OriginalFile> _kept = [];
    private readonly List<OriginalFile> _refused = [];

    /// <summary>The files that are taken from this node, and differ from the cluster's.</summary>
    public List<OriginalFile> Taken { get; } = [];

    /// <summary>Null unless a file needs the operator's consent.</summary>
    public StaleFile? Refusal => _refused.Count == 0 ? null : new StaleFile(
        $"This node's {FileChanges.Describe(_refused)} replaces the cluster's later version, which config fetch FILE gets.",
        IsCertain: true);

    /// <summary>Null unless a file of this node is left out.</summary>
    public string? Warning => _kept.Count == 0
        ? null
        : $"Warning: not applied, because the cluster has a later version: {FileChanges.Describe(_kept)}. {FileChanges.StaleAdvice}";

    /// <summary>Returns the bundle with the chosen versions. Call it once.</summary>
    public ConfigBundle Choose(ConfigBundle bundle, FileChanges changes)
    {
        var named = bundle.ListFiles();
        foreach (var file in changes.Publishable.Concat(changes.Conflicts).Where(file => named.ContainsKey(file.Path)))
            Take(file);
        _refused.AddRange(changes.Conflicts.Where(file => named.ContainsKey(file.Path) && file.Kind.GrantsAccess()));
        foreach (var file in changes.Stale.Where(file => named.ContainsKey(file.Path)))
            ChooseStale(file);
        return bundle.WithFiles(_contents);
    }

    private void ChooseStale(OriginalFile file)
    {
        if (!current.TryGetValue(file.Path, out var cluster))
        {
            // The cluster has removed this certificate from its folder.
            if (!isExport)
                _refused.Add(file);
            return;
        }

        var local = file.Read();
        var comparison = new FileComparison(file.Kind, local, cluster, [local]);
        file = file with { Undone = comparison.Describe() };
        if (isExport || !Replaces(file, comparison))
        {
            Keep(file);
            return;
        }

        Take(file);
        if (comparison.IsConflict)
            _refused.Add(file);
    }

    private bool Replaces(OriginalFile stale, FileComparison comparison)
    {
        if (stale.Kind == FileKind.Passwords)
            return comparison.IsConflict;
        if (stale.IsSuperseded)
            return stale.IsChanged && isForced;

        var last = versions.FindLastChange(stale.Path);
        if (stale.KeyFile is not null)
            return last is { IsRollback: true };
        // A deployment may revert another one through any node. It leaves alone what a job or an operator has published separately.
        return last is { TextId: null } or { IsDeployment: true };
    }

    private void Take(OriginalFile file)
    {
        Taken.Add(file);
        _contents[file.Path] = file.ReadForCluster();
    }

    private void Keep(OriginalFile file)
    {
        _kept.Add(file);
        _contents[file.Path] = current[file.Path];
        if (file.KeyFile is { } key && current.TryGetValue(key, out var content))
            _contents[key] = content;
    }
}
