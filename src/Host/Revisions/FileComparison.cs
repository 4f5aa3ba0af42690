using System.Text;
using HaActors.Actors.Common;
using HaActors.Config.Routing;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <summary>Finds what a node's file would undo in the cluster's version, apart from the entries that its change has touched.</summary>
internal sealed class FileComparison
{
    private const int MaxListed = 10, MaxEntryLength = 80;

    private readonly FileKind _kind;
    private readonly byte[] _content;
    private readonly Dictionary<string, string> _local;
    private readonly Dictionary<string, string> _cluster;
    private readonly List<Dictionary<string, string>> _bases;

    /// <param name="bases">Each content from which the change may have begun. For an unchanged file, that is its own.</param>
    public FileComparison(FileKind kind, byte[] local, byte[] cluster, IEnumerable<byte[]> bases)
    {
        _kind = kind;
        _content = local;
        _local = ReadEntries(local);
        _cluster = ReadEntries(cluster);
        _bases = [.. bases.Select(ReadEntries)];
    }

    /// <summary>
    /// True for a version that the cluster has left behind. It may have reached this machine late, so it adds no user and changes no hash.
    /// Its deletions count, because deleting the newest user also produces such a version.
    /// </summary>
    public bool IsSuperseded { get; init; }

    public bool IsConflict => _kind.GrantsAccess() && (Restored.Any() || (_kind == FileKind.Passwords && Dropped.Any()));

    /// <summary>Whether a user has the same hash in both files. Hashes are salted, so the files then have a common origin.</summary>
    public bool SharesEntry => _local.Intersect(_cluster).Any();

    /// <summary>Includes a user with a new password, which is no decision to admit a user whom another node has deleted.</summary>
    public IEnumerable<string> Restored =>
        _local.Keys.Where(entry => !_cluster.ContainsKey(entry) && (IsSuperseded || _bases.Exists(earlier => earlier.ContainsKey(entry))));

    private IEnumerable<string> Dropped =>
        _cluster.Keys.Where(entry => !_local.ContainsKey(entry) && _bases.Exists(earlier => !earlier.ContainsKey(entry)));

    /// <summary>For example "restores bob; drops carol". Empty if nothing is undone.</summary>
    public string Describe()
    {
        List<string> parts = [];
        if (Restored.Any())
            parts.Add($"restores {Format(Restored)}");
        if (Dropped.Any())
            parts.Add($"drops {Format(Dropped)}");
        return string.Join("; ", parts);
    }

    /// <summary>The node's file, in which the untouched users have the cluster's hashes.</summary>
    public byte[] Merge()
    {
        if (_kind != FileKind.Passwords)
            return _content;
        var text = FileText.Decode(_content);
        var merged = string.Join('\n', text.Split('\n').Select(MergeUser));
        return merged == text ? _content : Encoding.UTF8.GetBytes(merged);
    }

    /// <summary>A password file without its <see cref="Restored"/> users.</summary>
    public byte[] RemoveRestored()
    {
        var users = Restored.ToHashSet();
        var lines = FileText.Decode(_content).Split('\n').Where(line => !users.Contains(line.Trim().Split(':')[0]));
        return Encoding.UTF8.GetBytes(string.Join('\n', lines));
    }

    private static string Format(IEnumerable<string> entries) =>
        NameList.Format(entries.Select(entry => entry.Length > MaxEntryLength ? $"{entry[..MaxEntryLength]}..." : entry), MaxListed);

    private string MergeUser(string line)
    {
        if (line.Trim().Split(':') is not [var user, var hash, .. var comment] || !_cluster.TryGetValue(user, out var current))
            return line;
        var isUntouched = IsSuperseded || _bases.Exists(earlier => earlier.GetValueOrDefault(user) == hash);
        return isUntouched && hash != current ? string.Join(':', [user, current, .. comment]) : line;
    }

    /// <summary>Only users have a value: their hash.</summary>
    private Dictionary<string, string> ReadEntries(byte[] content)
    {
        Dictionary<string, string> entries = [];
        foreach (var line in FileText.Decode(content).Split('\n', StringSplitOptions.TrimEntries).Where(line => line is [not '#', ..]))
        {
            if (_kind == FileKind.List)
                entries[line] = "";
            else if (_kind == FileKind.Passwords && line.Split(':') is [var user, var hash, ..])
                entries[user] = hash;
            else if (_kind == FileKind.AllowList && NetworkListReader.TryParseLine(line, out var network) && network is not null)
                entries[$"{network}"] = "";
        }

        return entries;
    }
}
