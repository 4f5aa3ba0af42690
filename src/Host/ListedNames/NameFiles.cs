using HaActors.Actors.ListedNames;
using HaActors.Actors.Model;
using HaActors.Config.Sites;
using HaActors.Host.Acme;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.ListedNames;

/// <summary>
/// Writes the changes of this node's files of names to the table. Only the lines that were added or removed count, so an outdated file on
/// one node never undoes a change on another. Used by one thread at a time.
/// </summary>
internal sealed class NameFiles(AcmeContext context, NameTable table, IEnumerable<SeenFile> stored)
{
    private const string ProblemPrefix = "file ";
    private const int MaxBytes = 4 << 20;

    // Fewer names are plausibly removed by hand.
    private const int MinGuardedNames = 10;

    // A younger file may still be incomplete.
    private static readonly TimeSpan MinAge = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, SeenFile[]> _seen = stored.GroupBy(file => file.Site).ToDictionary(x => x.Key, x => x.ToArray());
    private readonly Dictionary<string, SiteFiles> _sites = [];
    private NameCatalog? _catalog;

    public IEnumerable<SeenFile> Seen => _seen.Values.SelectMany(files => files);

    public IEnumerable<InvalidLine> InvalidLines => _sites.Values.SelectMany(site => site.Invalid);

    /// <summary>The number of names that have left a site's files, and stay until <see cref="Accept"/>.</summary>
    public int CountHeld(string site) => _sites.GetValueOrDefault(site)?.Held ?? 0;

    /// <summary>Returns true if <see cref="Seen"/> may have changed.</summary>
    public bool Poll(NameCatalog catalog)
    {
        if (catalog != _catalog)
        {
            _catalog = catalog;
            foreach (var site in _sites.Keys.Except(catalog.Settings.NameLists.Select(list => list.Site.Name)).ToList())
            {
                _sites.Remove(site);
                context.Problems.Clear(ProblemKind.ListedNames, ProblemPrefix + site);
            }
        }

        var hasChanged = false;
        foreach (var list in catalog.Settings.NameLists)
        {
            var versions = list.Files.Select(ReadVersion).ToList();
            var known = _sites.GetValueOrDefault(list.Site.Name);
            if ((known?.Versions.SequenceEqual(versions) != true || known.HasError) && !versions.Exists(IsBeingWritten))
                hasChanged |= Apply(catalog, list, versions, allowsRemoval: false);
        }

        return hasChanged;
    }

    public void Accept(NameCatalog catalog, NameListSettings list) =>
        Apply(catalog, list, [.. list.Files.Select(ReadVersion)], allowsRemoval: true);

    private static FileVersion ReadVersion(string path)
    {
        try
        {
            var file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
            return new FileVersion(path, file.Length, file.LastWriteTimeUtc);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new FileVersion(path, 0, default);
        }
    }

    private static ParsedNames ReadNames(string path)
    {
        var lines = ListSource.Of(path).ReadLines(MaxBytes);
        return lines.Count <= NameListSettings.MaxNames
            ? HostNameText.ParseLines(lines.Select(line => line.Text))
            : throw new InputFileException(path, $"it has {lines.Count} names, max {NameListSettings.MaxNames}", InputFault.TooLarge);
    }

    private bool IsBeingWritten(FileVersion file) => (context.Time.GetUtcNow() - file.WrittenAt).Duration() < MinAge;

    private bool Apply(NameCatalog catalog, NameListSettings list, List<FileVersion> versions, bool allowsRemoval)
    {
        var site = list.Site.Name;
        var before = _seen.GetValueOrDefault(site, []);
        var earlier = before.SelectMany(file => file.Names).ToHashSet();
        List<SeenFile> after = [];
        List<InvalidLine> invalid = [];
        string? problem = null;
        foreach (var version in versions)
        {
            var known = Array.Find(before, file => file.Path == version.Path);
            try
            {
                var (names, skipped) = ReadNames(version.Path);
                invalid.AddRange(skipped.Select(text => new InvalidLine(text, site, SourceOf(version.Path))));
                Add(catalog, site, names.Except(earlier), version, isFirstRead: known is null);
                after.Add(new SeenFile(site, version.Path, [.. names]));
            }
            catch (InputFileException error)
            {
                if (known is not null)
                    after.Add(known);
                if (known is not null || error.Fault != InputFault.Missing)
                    problem = $"Cannot read the names of {site} from {version.Path}: {error.Reason}. The earlier names stay.";
            }
        }

        // A file that has left the configuration stays known, so that a rollback brings its names back.
        after.AddRange(before.Where(file => file.Path.Length > 0 && !list.Files.Contains(file.Path)).Select(x => x with { Names = [] }));
        var lost = earlier.Except(after.SelectMany(file => file.Names)).ToHashSet();
        var held = !allowsRemoval && earlier.Count >= MinGuardedNames && 2 * lost.Count >= earlier.Count ? lost.Count : 0;
        if (held > 0)
        {
            after.Add(new SeenFile(site, Path: "", [.. lost]));
            problem = $"The files of {site} have lost {held} of {earlier.Count} names, which are still served. "
                + $"Correct them, or run haactors name accept {site} on this node.";
        }
        else
        {
            Remove(catalog, site, lost, before);
        }

        var hasError = problem is not null && held == 0;
        var isUnchanged = hasError && _sites.GetValueOrDefault(site) is { HasError: true } last && last.Versions.SequenceEqual(versions);
        _seen[site] = [.. after];
        _sites[site] = new SiteFiles(versions, invalid, held, hasError);
        if (problem is null)
            context.Problems.Clear(ProblemKind.ListedNames, ProblemPrefix + site);
        else
            context.Problems.Raise(ProblemKind.ListedNames, ProblemPrefix + site, problem);
        return !isUnchanged && before.Length + after.Count > 0;
    }

    private void Add(NameCatalog catalog, string site, IEnumerable<string> names, FileVersion file, bool isFirstRead)
    {
        var added = names.Where(name => catalog.FindLatest(site, name) is not { IsRemoved: false });
        if (!isFirstRead)
        {
            table.Write(site, added, isRemoved: false, SourceOf(file.Path));
            return;
        }

        // A node that has just joined may have an old copy, which must not undo later removals.
        var stamp = Math.Min(file.WrittenAt.ToUnixTimeMilliseconds(), context.Time.GetUtcNow().ToUnixTimeMilliseconds());
        table.Merge(added.Select(name => new ListedName(name, site, IsRemoved: false, SourceOf(file.Path), stamp, stamp)), isLocal: true);
    }

    // A name that a command has added stays until a command removes it.
    private void Remove(NameCatalog catalog, string site, HashSet<string> lost, SeenFile[] before)
    {
        foreach (var file in before)
        {
            var removed = file.Names.Where(lost.Contains)
                .Where(name => catalog.FindLatest(site, name) is { IsRemoved: false, Source: not ListedName.Command });
            table.Write(site, removed, isRemoved: true, SourceOf(file.Path));
        }
    }

    private string SourceOf(string path) => $"{context.Node}:{path}";

    private sealed record FileVersion(string Path, long Length, DateTimeOffset WrittenAt);

    private sealed record SiteFiles(List<FileVersion> Versions, List<InvalidLine> Invalid, int Held, bool HasError);
}
