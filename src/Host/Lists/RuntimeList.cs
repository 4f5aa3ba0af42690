using System.Collections.Immutable;
using System.Security.Cryptography;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Lists;

/// <summary>A list or map that has been changed, as an upgrade passes it on. The property names are a format between releases.</summary>
/// <param name="Version">Identifies the content of the file that the changes are based on.</param>
/// <param name="Deleted">The number of the file's entries that were deleted.</param>
public sealed record HeldList(string Name, string Version, int Deleted, ImmutableArray<ListEntry> Entries);

/// <summary>A list or map file with its users in one configuration. Not thread-safe.</summary>
/// <param name="name">The path that the operator wrote.</param>
/// <param name="path">The file that this node reads, which may be the copy of a revision.</param>
/// <param name="read">Reads a file.</param>
internal sealed class RuntimeList(int id, string name, string path, Func<string, byte[]> read)
{
    private ListEntries? _entries;

    public int Id => id;

    public string Name => name;

    public List<ListCondition> Conditions { get; } = [];

    public HashSet<MapUse> Maps { get; } = [];

    public bool IsMap => Maps.Count > 0 || Conditions.Exists(condition => condition.ReadsKeysOf(this));

    /// <summary>The file as the configuration has loaded it; null until it is needed. Scripts may have written the file since.</summary>
    public byte[]? Content { get; set; }

    /// <summary>True if the worker uses <see cref="Entries"/> instead of the file.</summary>
    public bool IsLive { get; set; }

    public bool DiffersFromFile => IsLive && Entries.DiffersFromFile;

    /// <exception cref="InputFileException">The file cannot be read.</exception>
    public ListEntries Entries
    {
        get => _entries ??= new ListEntries(ReadEntries());
        set => _entries = value;
    }

    /// <summary>The versions that scripts have prepared. The same list in the next configuration takes them over.</summary>
    public ListVersions Versions { get; set; } = new();

    /// <summary>Stands for this list with its rules.</summary>
    public object Identity { get; } = new();

    /// <summary>As in HAProxy, it includes the entries of prepared versions.</summary>
    public int Count => (_entries?.All.Count() ?? ReadEntries().Count) + Versions.Prepared.Sum(version => version.Entries.Changes);

    private string FileVersion => field ??= $"{(IsMap ? "map" : "list")} {Convert.ToHexStringLower(SHA256.HashData(LoadContent()))}";

    public ListEntries? FindEntries(int version) => version == Versions.Current ? Entries : Versions.Find(version)?.Entries;

    /// <summary>Reads the file unless its content is known. A failure is reported when a command needs the content.</summary>
    public void TryLoadContent()
    {
        try
        {
            LoadContent();
        }
        catch (InputFileException)
        {
        }
    }

    /// <summary>Continues the changes of an earlier configuration, unless the file has a new version.</summary>
    public void Continue(RuntimeList earlier)
    {
        if (earlier.IsLive && Content is not null && earlier.FileVersion == FileVersion)
            (_entries, IsLive) = (earlier.Entries, true);
    }

    /// <inheritdoc cref="Continue(RuntimeList)"/>
    public void Continue(HeldList held)
    {
        if (Content is not null && held.Version == FileVersion)
            (_entries, IsLive) = (new ListEntries(held.Entries, held.Deleted), true);
    }

    public HeldList Hold() => new(Name, FileVersion, Entries.Deleted, [.. Entries.All]);

    public void EndChanges()
    {
        (_entries, IsLive) = (null, false);
        Versions.DropAll();
    }

    /// <param name="delta">Null for the whole content.</param>
    public IEnumerable<MapChange> DescribeMaps(ListDelta? delta)
    {
        var segments = delta?.Segments ?? Entries.Segments.AsEnumerable();
        return Maps.GroupBy(use => use.File, use => use.Match)
            .Select(file => new MapChange(file.Key, [.. file], IsWhole: delta is null, [.. segments.Select(ToPart)]));

        static MapPart ToPart(ListSegment segment) =>
            new(segment.Id, [.. segment.Entries.Select(entry => new MapEntry(entry.Key, entry.Value))]);
    }

    /// <summary>The ways in which rules compare a text with the keys. Null stands for a comparison of numbers or bytes.</summary>
    public IEnumerable<HttpMatch?> ListMatches() =>
        Maps.Select(use => (HttpMatch?)use.Match).Concat(Conditions.Select(condition => condition.Match)).Distinct();

    private byte[] LoadContent() => Content ??= read(path);

    private List<ListEntry> ReadEntries()
    {
        List<FileLine> lines = [];
        new FileSnapshot(new() { [path] = LoadContent() }).Replay(() => lines = ListFile.Read(path));
        var isMap = IsMap;
        var hasComments = !isMap && Conditions.TrueForAll(condition => condition.Match == HttpMatch.Address);
        List<ListEntry> entries = new(lines.Count);
        foreach (var line in lines)
        {
            var (key, value) = isMap ? MapEntry.Parse(line.Text) : new MapEntry(line.Text, "");
            if (hasComments && key.AsSpan().IndexOfAny('#', ';') is >= 0 and var comment)
                key = key[..comment].Trim();
            if (key.Length > 0)
                entries.Add(new ListEntry(entries.Count + 1, key, value, value));
        }

        return entries;
    }
}
