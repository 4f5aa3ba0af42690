using System.Net;
using System.Text;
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
    // The first line of each key, and the number of further lines for each entry.
    private readonly Dictionary<string, EntryLine> _entries;
    private readonly Dictionary<string, int> _repeats = [];

    public EntryFile(FileKind kind, byte[] content)
    {
        Kind = kind;
        Content = content;
        var narrow = content.Contains((byte)0) ? Encoding.UTF8.GetBytes(FileText.Decode(content)) : content;
        var lines = FileText.Normalize(Encoding.Latin1.GetString(narrow)).TrimEnd('\n').Split('\n');
        Lines = [.. lines.Select(line => Parse(kind, line))];
        _entries = new(lines.Length);
        foreach (var line in Lines)
        {
            if (line.Key.Length > 0 && !_entries.TryAdd(line.Key, line))
                _repeats[line.Entry] = _repeats.GetValueOrDefault(line.Entry) + 1;
        }
    }

    public FileKind Kind { get; }

    public byte[] Content { get; }

    public IReadOnlyList<EntryLine> Lines { get; }

    public IEnumerable<string> Keys => _entries.Keys;

    /// <summary>What an operator can revoke: each key, and each key together with its value.</summary>
    public IEnumerable<string> Grants => Keys.Concat(_entries.Values.Where(line => line.Value.Length > 0).Select(line => line.Entry));

    public static byte[] Join(IEnumerable<EntryLine> lines) =>
        Encoding.Latin1.GetBytes(string.Concat(lines.Select(line => $"{line.Bytes}\n")));

    public bool Has(string key) => _entries.ContainsKey(key);

    public EntryLine? Find(string key) => _entries.GetValueOrDefault(key);

    public int Count(EntryLine line) => (Find(line.Key)?.Value == line.Value ? 1 : 0) + _repeats.GetValueOrDefault(line.Entry);

    /// <summary>True if both files have the same value for the key, or both lack it.</summary>
    public bool HasSame(string key, EntryFile? other) => Find(key)?.Value == other?.Find(key)?.Value;

    /// <summary>Returns the keys that only one file has, or whose values differ.</summary>
    public IEnumerable<string> ListDifferences(EntryFile other) =>
        Keys.Where(key => !HasSame(key, other)).Concat(other.Keys.Where(key => !Has(key)));

    /// <summary>Such a line is its own key. Downloaded lists have many thousands of them.</summary>
    private static bool IsCanonicalNetwork(string text)
    {
        Span<char> canonical = stackalloc char[64];
        return !text.Contains('%') && IPNetwork.TryParse(text, out var network)
            && network.TryFormat(canonical, out var length) && canonical[..length].SequenceEqual(text);
    }

    /// <summary>An invalid line is an entry too, so that it reaches the validation.</summary>
    private static EntryLine Parse(FileKind kind, string bytes)
    {
        var needsDecoding = bytes.AsSpan().ContainsAnyExceptInRange(' ', '~');
        var text = (needsDecoding ? FileText.Decode(Encoding.Latin1.GetBytes(bytes)) : bytes).Trim();
        return kind switch
        {
            _ when text.StartsWith('#') => new("", "", bytes),
            FileKind.Passwords when text.Split(':') is [{ Length: > 0 } user, var hash, ..] => new(user, hash, bytes),
            // The line may be a plain password, which no message may quote.
            FileKind.Passwords when text.Length > 0 => new("an invalid line", text, bytes),
            FileKind.AllowList when IsCanonicalNetwork(text) => new(text, "", bytes),
            FileKind.AllowList when NetworkListReader.TryParseLine(text, out var network) => new($"{network}", "", bytes),
            FileKind.KeyMap when text.Split([' ', '\t'], 2) is [var key, var value] => new(key, value.Trim(), bytes),
            FileKind.UserMap when text.Split([' ', '\t'], 3, StringSplitOptions.RemoveEmptyEntries) is [var user, var host, ..] =>
                new(user.ToLowerInvariant(), host, bytes),
            _ => new(text, "", bytes),
        };
    }
}
