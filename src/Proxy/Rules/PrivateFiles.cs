using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Applies <see cref="PrivateFileSettings"/> to the files that were found. Immutable. An open file costs no allocation.</summary>
internal sealed class PrivateFiles(PrivateFileSettings settings, StaticFolder folder)
{
    // A name has at most 255 bytes, each of which may be escaped.
    private const int MaxNameLength = 3 * 255;

    private readonly Rule[] _rules =
    [
        .. settings.Rules.Select(rule =>
            new Rule(Patterns.EncodeFilePath($"{rule.Folder}/"), rule.Names is null ? null : SharedPattern.Get(rule.Names), rule.IsClosed)),
    ];

    /// <summary>True for a backup, dump, database, log or private key that <c>unhide</c> does not name.</summary>
    /// <param name="path">The normalized path below the root. That of a folder ends with a slash.</param>
    public bool IsHidden(ReadOnlySpan<byte> path)
    {
        var name = NameOf(path);
        Span<char> text = stackalloc char[Math.Min(name.Length, MaxNameLength)];
        Encoding.Latin1.GetChars(name[^text.Length..], text);
        return HiddenNames.IsPrivateData(text) && !IsListed(name);
    }

    /// <summary>Returns the folder whose .htaccess closes a path, or null. <c>unhide</c> opens a name at or below that folder.</summary>
    public string? FindClosingFolder(ReadOnlySpan<byte> path)
    {
        var name = NameOf(path);
        for (var i = _rules.Length - 1; i >= 0; i--)
        {
            var rule = _rules[i];
            if (!path.StartsWith(rule.Folder) || (rule.Names is { } names && !names.IsMatch(name)))
                continue;
            if (!rule.IsClosed)
                return null;
            var closing = folder.Root.TrimEnd('/') + settings.Rules[i].Folder;
            return IsOpened(closing, path[rule.Folder.Length..]) ? null : closing;
        }

        return null;
    }

    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> path) => path[(path.LastIndexOf((byte)'/') + 1)..];

    private bool IsListed(ReadOnlySpan<byte> name) => HiddenNames.IsListed(folder, Uri.UnescapeDataString(Encoding.ASCII.GetString(name)));

    private bool IsOpened(string closing, ReadOnlySpan<byte> below)
    {
        foreach (var name in below.Split((byte)'/'))
        {
            if (IsListed(below[name]))
                return true;
        }

        return HiddenNames.IsListed(folder, Path.GetFileName(closing.AsSpan()));
    }

    private sealed record Rule(byte[] Folder, SharedPattern? Names, bool IsClosed);
}
