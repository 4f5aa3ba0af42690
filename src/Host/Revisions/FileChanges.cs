using HaActors.Actors.Common;

namespace HaActors.Host.Revisions;

/// <summary>The files that the running revision names, and that differ on this machine.</summary>
internal sealed class FileChanges
{
    public const string StaleAdvice = "haactors config fetch FILE gets that version, and config publish FILE replaces it.";

    private const int MaxListed = 4;

    /// <summary>Also has the files that do not differ.</summary>
    public IReadOnlyList<OriginalFile> All { get; init; } = [];

    /// <summary>The files that wait for a reload.</summary>
    public List<OriginalFile> Edited { get; } = [];

    /// <summary>The chains and keys that are published without a command.</summary>
    public List<OriginalFile> Renewed { get; } = [];

    /// <summary>The files that the cluster's copies have superseded.</summary>
    public List<OriginalFile> Stale { get; } = [];

    /// <summary>The files whose change began from another version than the cluster's, and must not undo that one.</summary>
    public List<OriginalFile> Conflicts { get; } = [];

    /// <summary>The files that <c>--publish</c> takes whatever their state. They are in none of the four lists above.</summary>
    public List<OriginalFile> Whole { get; } = [];

    /// <summary>A sentence for each invalid changed certificate and each file that has become unreadable, by path.</summary>
    public Dictionary<string, string> Refusals { get; } = [];

    /// <summary>The same for password files and allow lists that this node could never read. They fail only a deployment.</summary>
    public Dictionary<string, string> NeverRead { get; } = [];

    /// <summary>The next value of <see cref="RevisionStore.SeenFiles"/>.</summary>
    public Dictionary<string, string> Seen => All.ToDictionary(file => file.Path, file => file.Seen);

    /// <summary>The next value of <see cref="RevisionStore.SeenRevisions"/>.</summary>
    public Dictionary<string, string> SeenRevisions =>
        All.Where(file => file.Kind.GrantsAccess()).ToDictionary(file => file.Path, file => $"{file.Seen} {file.SeenAt}");

    public List<OriginalFile> Publishable => [.. Edited, .. Renewed];

    /// <summary>What needs the operator's attention, or null.</summary>
    public string? Message => Edited.Count > 0
        ? $"Changed but not in effect: {NamesOf(Edited)}. Run haactors reload on this node."
        : Refusals.Values.FirstOrDefault();

    /// <summary>Null if there are no conflicts.</summary>
    public string? ConflictMessage => Conflicts.Count == 0
        ? null
        : $"Not published, because the change did not begin from the cluster's version: {DescribeUnapplied(Conflicts)}. "
            + "Run haactors config fetch FILE and repeat the change, or replace the cluster's version with haactors config publish FILE.";

    /// <summary>The reasons for which a reload fails.</summary>
    public List<string> Errors => [.. Refusals.Values.Append(ConflictMessage).OfType<string>()];

    public static string NamesOf(IEnumerable<OriginalFile> files) => NameList.Format(files.Select(file => file.Path), MaxListed);

    /// <summary>Lists the files with the entries that each would undo.</summary>
    public static string Describe(IEnumerable<OriginalFile> files) => NameList.Format(
        files.OrderByDescending(file => file.Kind).Select(file => file.Undone.Length > 0 ? $"{file.Path} ({file.Undone})" : file.Path),
        MaxListed);

    /// <summary>Lists the files with what holds because they were not applied, or not whole.</summary>
    public static string DescribeUnapplied(IEnumerable<OriginalFile> files) =>
        Describe(files.Select(file => file.Kind.GrantsAccess() ? file with { Undone = file.LeftOut } : file));

    /// <summary>Describes what this node's files undo when they replace the cluster's. Null if they undo nothing.</summary>
    /// <param name="current">The cluster's files, by path.</param>
    public static string? DescribeUndone(IEnumerable<OriginalFile> files, Dictionary<string, byte[]> current, FileVersions versions)
    {
        var undoing = files.Where(file => file.State is OriginalState.Diverged or OriginalState.Stale || file.Undone.Length > 0)
            .Where(file => current.ContainsKey(file.Path)).Select(file => AddUndoneEntries(file, current[file.Path], versions))
            .Where(file => file.Undone.Length > 0 || file.Kind == FileKind.Opaque).ToList();
        return undoing.Count == 0 ? null : $"replaces a later version than this node had: {Describe(undoing)}";
    }

    /// <summary>Null unless a merged file still differs from the cluster's version.</summary>
    public static string? DescribeLeftOut(IEnumerable<OriginalFile> files) =>
        files.Where(file => file.LeftOut.Length > 0).ToList() is [_, ..] merged
            ? $"note: merged with the cluster's later version: {DescribeUnapplied(merged)}. {StaleAdvice}"
            : null;

    /// <summary>Sets <see cref="OriginalFile.Undone"/> for a block list or map. It can be large, so only commands call this.</summary>
    public static OriginalFile AddUndoneEntries(OriginalFile file, byte[] current, FileVersions versions)
    {
        if (file is not { Kind: FileKind.List, Undone: "" })
            return file;
        var (local, cluster) = (new EntryFile(file.Kind, file.Read()), new EntryFile(file.Kind, current));
        var earlier = new EntryFile(file.Kind, versions.FindEarlier(file) ?? []);
        var undone = local.Keys.Union(cluster.Keys).Where(key => local.Has(key) != cluster.Has(key) && local.Has(key) == earlier.Has(key));
        return file with { Undone = new EntryReport(local, cluster).DescribeUndone(undone) };
    }

    /// <summary>Sets <see cref="OriginalFile.LeftOut"/> for a stale file that admits clients. Only commands call this.</summary>
    public static OriginalFile AddLeftOutEntries(OriginalFile file, FileVersions versions)
    {
        try
        {
            if (!file.Kind.GrantsAccess() || versions.FindLatest(file.Path) is not { } current)
                return file;
            var (local, cluster) = (new EntryFile(file.Kind, file.Read()), new EntryFile(file.Kind, current));
            var log = versions.Logs.Of(file.Path);
            return file with { LeftOut = new EntryReport(local, cluster).DescribeLeftOut(local.ListDifferences(cluster), log) };
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return file;
        }
    }

    /// <summary>The reasons for which a deployment of the bundle would leave out a file of this node.</summary>
    public IEnumerable<string> ListRefusalsFor(ConfigBundle bundle)
    {
        var named = bundle.References.Values.SelectMany(reference => reference.Names.Values).ToList();
        return from refusal in Refusals.Concat(NeverRead)
               where named.Exists(path => path == refusal.Key || ConfigBundle.IsInFolder(refusal.Key, path))
               select refusal.Value;
    }

    /// <summary>Returns the bundle with the present content of the given files.</summary>
    public static ConfigBundle Apply(ConfigBundle bundle, IEnumerable<OriginalFile> files) =>
        bundle.WithFiles(files.DistinctBy(file => file.Path).ToDictionary(file => file.Path, file => file.ReadForCluster()));
}
