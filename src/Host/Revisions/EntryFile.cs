using System.Text;
using HaActors.Actors.Common;
using HaActors.Config.Routing;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <param name="Key">A user, network or other pattern. Empty for a comment or a blank line.</param>
/// <param name="Value">A user's hash, or the value in a map. Otherwise empty.</param>
/// <param name="Bytes">The line with one character per byte, so that a merge keeps its encoding.</param>
internal sealed record EntryLine(string Key, string Value, string Bytes)
{
    public string Entry => Value.Length == 0 ? Key : $"{Key}\n{Value}";
}

/// <summary>The entries of a password file or list.</summary>
internal sealed class EntryFile
{
    private const int MaxListed = 10, MaxKeyLength = 80;

    private readonly ILookup<string, EntryLine> _entries;

    public EntryFile(FileKind kind, byte[] content)
    {
        var narrow = content.Contains((byte)0) ? Encoding.UTF8.GetBytes(FileText.Decode(content)) : content;
        var lines = FileText.Normalize(Encoding.Latin1.GetString(narrow)).TrimEnd('\n').Split('\n');
        Lines = [.. lines.Select(line => Parse(kind, line))];
        _entries = Lines.Where(line => line.Key.Length > 0).ToLookup(line => line.Key);
    }

    public IReadOnlyList<EntryLine> Lines { get; }

    public IEnumerable<string> Keys => _entries.Select(entry => entry.Key);

    /// <summary>What an operator can revoke: each key, and each key together with its value.</summary>
    public IEnumerable<string> Grants => Keys.Union(_entries.Select(entry => entry.First().Entry));

    public static byte[] Join(IEnumerable<EntryLine> lines) =>
        Encoding.Latin1.GetBytes(string.Concat(lines.Select(line => $"{line.Bytes}\n")));

    /// <summary>What a file would do to the given keys of another, for example "restores bob; drops carol". Hides secret keys.</summary>
    public static string Describe(FileKind kind, IEnumerable<string> keys, EntryFile local, EntryFile cluster)
    {
        return string.Join("; ", keys.GroupBy(FindVerb).Select(same => $"{same.Key} {Format([.. same])}"));

        string FindVerb(string key) => (local.Has(key), cluster.Has(key)) switch
        {
            (true, true) => "changes",
            (true, false) => "restores",
            _ => "drops",
        };

        string Format(List<string> listed) => kind switch
        {
            FileKind.KeyList or FileKind.KeyMap => listed.Count == 1 ? "1 entry" : $"{listed.Count} entries",
            _ => NameList.Format(listed.Select(key => key.Length > MaxKeyLength ? $"{key[..MaxKeyLength]}..." : key), MaxListed),
        };
    }

    public bool Has(string key) => _entries.Contains(key);

    public EntryLine? Find(string key) => _entries[key].FirstOrDefault();

    public int Count(EntryLine line) => _entries[line.Key].Count(each => each.Value == line.Value);

    /// <summary>An invalid line is an entry too, so that it reaches the validation.</summary>
    private static EntryLine Parse(FileKind kind, string bytes)
    {
        var text = FileText.Decode(Encoding.Latin1.GetBytes(bytes)).Trim();
        return kind switch
        {
            _ when text.StartsWith('#') => new("", "", bytes),
            FileKind.Passwords when text.Split(':') is [{ Length: > 0 } user, var hash, ..] => new(user, hash, bytes),
            // The line may be a plain password, which no message may quote.
            FileKind.Passwords when text.Length > 0 => new("an invalid line", text, bytes),
            FileKind.AllowList when NetworkListReader.TryParseLine(text, out var network) => new($"{network}", "", bytes),
            FileKind.KeyMap when text.Split([' ', '\t'], 2) is [var key, var value] => new(key, value.Trim(), bytes),
            _ => new(text, "", bytes),
        };
    }
}
