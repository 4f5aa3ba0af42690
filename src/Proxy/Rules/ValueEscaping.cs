using System.Buffers;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Percent-encodes the value that a template has just written, so that it cannot leave its place in the message.</summary>
internal static class ValueEscaping
{
    // The characters that HAProxy encodes in the value of a header.
    private static readonly SearchValues<byte> Controls = Select(code => code is (< ' ' and not '\t') or 0x7F);
    private static readonly SearchValues<byte> NotInQuery = Select(code => code is <= ' ' or > '~' or '#');
    private static readonly SearchValues<byte> NotInParameter =
        Select(code => code is <= ' ' or > '~' or '#' or '&' or ';' or '?' or '+' or '%');

    /// <summary>For text from a query, whose separators and escapes keep their meaning.</summary>
    public static void ForQuery(scoped ref HeadWriter writer, int start) => Encode(ref writer, start, NotInQuery);

    /// <param name="keepsEscapes">False if the text has been decoded, so that each percent sign stands for itself.</param>
    public static void ForParameter(scoped ref HeadWriter writer, int start, bool keepsEscapes) =>
        Encode(ref writer, start, NotInParameter, keepsEscapes: keepsEscapes);

    /// <summary>Encodes control characters.</summary>
    public static void ForHeader(scoped ref HeadWriter writer, int start) => Encode(ref writer, start, Controls);

    /// <summary>Also encodes white space at both ends, which a variable would lose. "admin " must not become "admin".</summary>
    public static void ForVariable(scoped ref HeadWriter writer, int start) => Encode(ref writer, start, Controls, protectsEnds: true);

    private static void Encode(
        scoped ref HeadWriter writer, int start, SearchValues<byte> encoded, bool protectsEnds = false, bool keepsEscapes = false)
    {
        var text = writer.Written[start..];
        if (!protectsEnds && !text.ContainsAny(encoded))
            return;
        for (var i = 0; i < text.Length; i++)
        {
            var isBlankEnd = protectsEnds && text[i] <= ' ' && (i == 0 || i == text.Length - 1);
            if (isBlankEnd || (encoded.Contains(text[i]) && !(keepsEscapes && StartsWithEscape(text[i..]))))
                writer.Add([(byte)'%', "0123456789ABCDEF"u8[text[i] >> 4], "0123456789ABCDEF"u8[text[i] & 15]]);
            else
                writer.Add(text[i]);
        }

        writer.KeepRange(start, text.Length, writer.Length - start - text.Length);
    }

    private static bool StartsWithEscape(ReadOnlySpan<byte> text) =>
        text is [(byte)'%', var high, var low, ..] && char.IsAsciiHexDigit((char)high) && char.IsAsciiHexDigit((char)low);

    private static SearchValues<byte> Select(Func<int, bool> isEncoded) =>
        SearchValues.Create([.. Enumerable.Range(0, 256).Where(isEncoded).Select(code => (byte)code)]);
}
