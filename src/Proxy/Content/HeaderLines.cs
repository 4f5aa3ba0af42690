using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Content;

/// <summary>Enumerates valid <c>NAME: VALUE</c> lines that end with CRLF.</summary>
internal ref struct HeaderLines(ReadOnlySpan<byte> lines)
{
    private ReadOnlySpan<byte> _rest = lines;

    public HeaderLine Current { get; private set; }

    /// <summary>Gets the first value of a header.</summary>
    public static bool TryFind(ReadOnlySpan<byte> lines, scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        foreach (var line in new HeaderLines(lines))
        {
            if (!line.Is(name))
                continue;
            value = line.Value;
            return true;
        }

        value = default;
        return false;
    }

    public readonly HeaderLines GetEnumerator() => this;

    public bool MoveNext()
    {
        var length = _rest.IndexOf((byte)'\n') + 1;
        Current = new HeaderLine(_rest[..length]);
        _rest = _rest[length..];
        return length > 0;
    }
}

/// <summary>One line of <see cref="HeaderLines"/>.</summary>
internal readonly ref struct HeaderLine(ReadOnlySpan<byte> text)
{
    /// <summary>The line with its CRLF.</summary>
    public ReadOnlySpan<byte> Text { get; } = text;

    public ReadOnlySpan<byte> Name => Text[..Text.IndexOf((byte)':')];

    public ReadOnlySpan<byte> Value => HeadSyntax.Trim(Text[(Name.Length + 1)..^2]);

    public bool Is(scoped ReadOnlySpan<byte> name) => Text.Length > name.Length && Text[name.Length] == ':' && StartsWith(name);

    public bool StartsWith(scoped ReadOnlySpan<byte> prefix) =>
        Text.Length >= prefix.Length && Ascii.EqualsIgnoreCase(Text[..prefix.Length], prefix);
}
