using System.Buffers.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>Reads queries as HTML forms encode them. No method allocates.</summary>
internal static class QueryString
{
    /// <summary>The longest parameter name that can be searched for.</summary>
    public const int MaxNameLength = 200;

    /// <summary>Finds the next parameter whose decoded name is the given one.</summary>
    /// <param name="query">Starts with a separator, which is the question mark at first. Advanced past the parameter.</param>
    /// <param name="value">Not decoded. Empty if the parameter has no equals sign.</param>
    /// <param name="needsValue">True to skip a parameter without an equals sign, as HAProxy does.</param>
    public static bool TryFindNext(
        scoped ref ReadOnlySpan<byte> query, scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value, bool needsValue = false)
    {
        Span<byte> decoded = stackalloc byte[3 * MaxNameLength];
        while (!query.IsEmpty)
        {
            var pair = query[1..].IndexOf((byte)'&') is >= 0 and var end ? query.Slice(1, end) : query[1..];
            query = query[(pair.Length + 1)..];
            var key = pair.IndexOf((byte)'=') is >= 0 and var equals ? pair[..equals] : pair;
            if (needsValue && key.Length == pair.Length)
                continue;
            if (key.TryCopyTo(decoded) && decoded[..Decode(decoded[..key.Length], isForm: true, decodesControls: true)].SequenceEqual(name))
            {
                value = pair[Math.Min(key.Length + 1, pair.Length)..];
                return true;
            }
        }

        value = default;
        return false;
    }

    /// <summary>Decodes percent escapes in place and returns the new length. Invalid escapes are kept.</summary>
    /// <param name="isForm">True if a plus sign is always a space. If false, a plus sign is a space only after a question mark.</param>
    /// <param name="decodesControls">
    /// Must be false for text that is forwarded in a message, where a line break would start a new header.
    /// </param>
    public static int Decode(Span<byte> text, bool isForm, bool decodesControls)
    {
        var length = 0;
        for (var i = 0; i < text.Length; i++)
        {
            isForm |= text[i] == '?';
            if (text[i..] is [(byte)'%', _, _, ..]
                && Utf8Parser.TryParse(text.Slice(i + 1, 2), out byte value, out var digits, 'X') && digits == 2
                && (decodesControls || value is >= 0x20 and not 0x7F))
            {
                text[length++] = value;
                i += 2;
            }
            else
            {
                text[length++] = isForm && text[i] == '+' ? (byte)' ' : text[i];
            }
        }

        return length;
    }
}
