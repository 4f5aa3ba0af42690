namespace HaActors.Net.Wire.Hpack;

/// <summary>The HPACK static table (RFC 7541 appendix A). Indexes start at 1.</summary>
internal static class HpackStaticTable
{
    public const int Count = 61;

    /// <summary>Indexes of the fields that <see cref="HpackEncoder"/> treats specially.</summary>
    public const int Authorization = 23, Cookie = 32, ProxyAuthorization = 49;

    private const int Slots = 256;

    private static readonly byte[][] Names, Values;

    /// <summary>An open-addressing hash table from a name to the index of its first entry; 0 marks an empty slot.</summary>
    private static readonly byte[] ByName = new byte[Slots];

    static HpackStaticTable()
    {
        var fields = """
            :authority|:method GET|:method POST|:path /|:path /index.html|:scheme http|:scheme https
            :status 200|:status 204|:status 206|:status 304|:status 400|:status 404|:status 500
            accept-charset|accept-encoding gzip, deflate|accept-language|accept-ranges|accept|access-control-allow-origin
            age|allow|authorization|cache-control|content-disposition|content-encoding|content-language|content-length
            content-location|content-range|content-type|cookie|date|etag|expect|expires|from|host|if-match|if-modified-since
            if-none-match|if-range|if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate
            proxy-authorization|range|referer|refresh|retry-after|server|set-cookie|strict-transport-security
            transfer-encoding|user-agent|vary|via|www-authenticate
            """.Split(['|', '\n']).Select(field => field.Split(' ', 2)).ToArray();
        Names = [[], .. fields.Select(field => ToBytes(field[0]))];
        Values = [[], .. fields.Select(field => ToBytes(field.ElementAtOrDefault(1) ?? ""))];
        for (var index = 1; index <= Count; index++)
        {
            if (Names[index].AsSpan().SequenceEqual(Names[index - 1]))
                continue;
            var slot = HashSlotOf(Names[index]);
            while (ByName[slot] != 0)
                slot = (slot + 1) % Slots;
            ByName[slot] = (byte)index;
        }
    }

    public static ReadOnlySpan<byte> GetName(int index) => Names[index];

    public static ReadOnlySpan<byte> GetValue(int index) => Values[index];

    /// <summary>Finds an entry with this name and value, or else one with this name.</summary>
    /// <returns>The index, or 0 if no entry has this name.</returns>
    public static int Find(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, out bool hasValue)
    {
        hasValue = false;
        if (name.IsEmpty)
            return 0;
        var slot = HashSlotOf(name);
        while (ByName[slot] != 0 && !name.SequenceEqual(Names[ByName[slot]]))
            slot = (slot + 1) % Slots;
        var first = ByName[slot];
        for (int index = first; index is > 0 and <= Count && (index == first || name.SequenceEqual(Names[index])); index++)
        {
            hasValue = value.SequenceEqual(Values[index]);
            if (hasValue)
                return index;
        }

        return first;
    }

    private static int HashSlotOf(ReadOnlySpan<byte> name) =>
        (name.Length * 37 + name[0] * 3 + name[^1] * 11 + name[name.Length / 2]) % Slots;

    private static byte[] ToBytes(string text) => [.. text.Select(character => (byte)character)];
}
