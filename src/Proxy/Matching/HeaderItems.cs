namespace HaActors.Proxy.Matching;

/// <summary>
/// Splits a header value at commas, as HAProxy's <c>hdr</c> does regardless of the header's syntax. Commas inside quotes belong to the
/// item.
/// </summary>
internal static class HeaderItems
{
    private static readonly HashSet<string> SingleValued =
    [
        "user-agent", "referer", "cookie", "authorization", "date", "if-modified-since", "if-unmodified-since", "if-range", "last-modified",
        "expires", "set-cookie", "server", "location",
    ];

    /// <summary>
    /// True if a header is a single value even when it contains commas. HAProxy's <c>hdr</c> returns the part after the last comma, which
    /// is meaningless for such headers.
    /// </summary>
    /// <param name="header">The lowercase name.</param>
    public static bool IsSingleValued(string header) => SingleValued.Contains(header);

    /// <summary>Returns the trimmed item at a position.</summary>
    /// <param name="at">Start with 0. Exceeds the value's length after the last item.</param>
    public static ReadOnlySpan<byte> ReadNextItem(ReadOnlySpan<byte> value, scoped ref int at)
    {
        var start = at;
        at = FindItemEnd(value, start);
        return value[start..at++].Trim(" \t"u8);
    }

    /// <summary>Returns the last item. An empty value counts as one empty item.</summary>
    public static ReadOnlySpan<byte> GetLastItem(ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> item = default;
        for (var at = 0; at <= value.Length;)
            item = ReadNextItem(value, ref at);
        return item;
    }

    private static int FindItemEnd(ReadOnlySpan<byte> value, int at)
    {
        for (var isQuoted = false; at < value.Length; at++)
        {
            if (value[at] == '"')
                isQuoted = !isQuoted;
            else if (isQuoted && value[at] == '\\')
                at++;
            else if (!isQuoted && value[at] == ',')
                return at;
        }

        return value.Length;
    }
}
