namespace HaActors.Net.Wire.Http1;

/// <summary>Splits queries and cookie lists as HAProxy's <c>url_param</c> and <c>req.cook</c> do. Nothing is decoded.</summary>
internal static class RawPairs
{
    /// <summary>Finds the next parameter of this name that has an equals sign, and advances the query past it.</summary>
    public static bool TryFindParameter(scoped ref ReadOnlySpan<byte> query, ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        while (!query.IsEmpty)
        {
            var pair = Take(ref query, query.IndexOfAny("?&;"u8) is >= 0 and var end ? end : query.Length);
            if (!Cookies.IsNamed(pair, name))
                continue;
            value = pair[(name.Length + 1)..];
            return true;
        }

        value = default;
        return false;
    }

    /// <summary>Finds the next cookie of this name, and advances the list past it. Spaces around the equals sign are ignored.</summary>
    public static bool TryFindCookie(scoped ref ReadOnlySpan<byte> cookies, ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        // HAProxy does not find a cookie if only "NAME=" remains.
        while (cookies.Length > name.Length + 1 && cookies.IndexOfAny("=;,"u8) is >= 0 and var end)
        {
            var hasValue = cookies[end] == '=';
            var key = HeadSyntax.Trim(Take(ref cookies, end));
            if (!hasValue)
                continue;
            value = HeadSyntax.Trim(Take(ref cookies, FindValueEnd(cookies)));
            if (key.SequenceEqual(name) && key is not [(byte)'$', ..])
                return true;
        }

        value = default;
        return false;
    }

    private static int FindValueEnd(ReadOnlySpan<byte> text)
    {
        var isQuoted = false;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '"')
                isQuoted = !isQuoted;
            else if (isQuoted && text[i] == '\\')
                i++;
            else if (!isQuoted && text[i] is (byte)';' or (byte)',')
                return i;
        }

        return text.Length;
    }

    /// <summary>Removes the first bytes and the separator after them.</summary>
    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> text, int length)
    {
        var first = text[..length];
        text = text[Math.Min(length + 1, text.Length)..];
        return first;
    }
}
