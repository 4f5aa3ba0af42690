namespace HaActors.Net.Wire.Http1;

/// <summary>Reads the cookies of requests (RFC 6265 section 4.2). Pure.</summary>
internal static class Cookies
{
    /// <summary>Finds a cookie in the fields that are not dropped.</summary>
    public static bool TryFind(ReadOnlySpan<byte> bytes, RequestHead head, ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        value = default;
        for (var field = 0; field < head.Fields.Length; field++)
        {
            if (head.Fields[field].Name != FieldName.Cookie || head.Fields[field].Dropped)
                continue;
            var rest = head.GetValue(bytes, head.Fields[field]);
            while (TryReadNext(ref rest, out var pair))
            {
                if (!IsNamed(pair, name))
                    continue;
                value = pair[(name.Length + 1)..];
                return true;
            }
        }

        return false;
    }

    /// <summary>Removes the next name=value pair from a cookie list.</summary>
    public static bool TryReadNext(scoped ref ReadOnlySpan<byte> cookies, out ReadOnlySpan<byte> pair)
    {
        pair = default;
        while (!cookies.IsEmpty && pair.IsEmpty)
        {
            var end = cookies.IndexOf((byte)';');
            pair = HeadSyntax.Trim(end < 0 ? cookies : cookies[..end]);
            cookies = end < 0 ? default : cookies[(end + 1)..];
        }

        return !pair.IsEmpty;
    }

    public static bool IsNamed(ReadOnlySpan<byte> pair, ReadOnlySpan<byte> name) =>
        pair.StartsWith(name) && pair.Length > name.Length && pair[name.Length] == '=';
}
