using System.Text;

namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>Lines <c>NAME: VALUE</c> one behind the other, as they stand in a head, that are added and taken away without allocation.</summary>
internal sealed class FieldLines(int room)
{
    private readonly byte[] _bytes = new byte[room];

    public int Length { get; private set; }

    public ReadOnlySpan<byte> All => _bytes.AsSpan(0, Length);

    public void Clear() => Length = 0;

    /// <summary>Takes away what stands behind a place.</summary>
    public void Cut(int before) => Length = before;

    /// <summary>Takes lines over; false: there is no room for them.</summary>
    public bool Take(ReadOnlySpan<byte> lines)
    {
        Length = lines.TryCopyTo(_bytes) ? lines.Length : 0;
        return Length == lines.Length;
    }

    /// <summary>Adds a line behind the others; false: there is no room for it.</summary>
    /// <param name="matched">What the rule's pattern has just matched.</param>
    public bool Add(CompiledRule rule, scoped in MessageView message, scoped ReadOnlySpan<byte> matched = default, UriForm form = default)
    {
        var writer = new HeadWriter(_bytes.AsSpan(Length));
        writer.Add(rule.Name);
        writer.Add(": "u8);
        rule.Text.Write(ref writer, message, rule.Pattern, matched, form);
        writer.Add("\r\n"u8);
        if (writer.Overflowed)
            return false;
        Length += writer.Length;
        return true;
    }

    /// <summary>Puts a new line behind the others for each that a rule's pattern matches; false: there is no room for it.</summary>
    /// <param name="before">Lines that begin behind this place stay.</param>
    public bool Replace(CompiledRule rule, scoped in MessageView message, int before)
    {
        for (var at = 0; at < before;)
        {
            var line = LineAt(at);
            var length = line.Length + 2;
            if (!IsNamed(line, rule.LowerName) || !rule.Pattern!.Match(HeadSyntax.Trim(line[(rule.Name.Length + 1)..])))
            {
                at += length;
                continue;
            }

            if (!Add(rule, message, HeadSyntax.Trim(line[(rule.Name.Length + 1)..])))
                return false;
            RemoveAt(at, length);
            before -= length;
        }

        return true;
    }

    /// <summary>Takes away the lines of a name.</summary>
    /// <param name="before">Those that begin behind this place stay.</param>
    public void Remove(ReadOnlySpan<byte> name, int before)
    {
        for (var at = 0; at < before;)
        {
            var line = LineAt(at);
            var length = line.Length + 2;
            if (!IsNamed(line, name))
            {
                at += length;
                continue;
            }

            RemoveAt(at, length);
            before -= length;
        }
    }

    /// <summary>The next value of a name.</summary>
    /// <param name="at">Where to look on; 0 at first.</param>
    public bool Next(scoped ReadOnlySpan<byte> name, scoped ref int at, out ReadOnlySpan<byte> value)
    {
        while (at < Length)
        {
            var line = LineAt(at);
            at += line.Length + 2;
            if (!IsNamed(line, name))
                continue;
            value = HeadSyntax.Trim(line[(name.Length + 1)..]);
            return true;
        }

        value = default;
        return false;
    }

    private void RemoveAt(int at, int length)
    {
        _bytes.AsSpan((at + length)..Length).CopyTo(_bytes.AsSpan(at));
        Length -= length;
    }

    private ReadOnlySpan<byte> LineAt(int at) => _bytes.AsSpan(at, _bytes.AsSpan(at..Length).IndexOf("\r\n"u8));

    private static bool IsNamed(ReadOnlySpan<byte> line, ReadOnlySpan<byte> name) =>
        line.Length > name.Length && line[name.Length] == ':' && Ascii.EqualsIgnoreCase(line[..name.Length], name);
}
