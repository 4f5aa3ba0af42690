using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>
/// Reduces the paths that at least one common server treats as equal to one form. Express, ASP.NET and file systems of Windows and macOS
/// ignore case. Servlet containers drop <c>;parameters</c>. Windows drops trailing dots, spaces and NTFS stream names, and Spring trims
/// white space. No method allocates.
/// </summary>
internal static class LoosePath
{
    /// <param name="path">Normalized. It may be the start of the buffer.</param>
    /// <param name="buffer">One byte longer than the path.</param>
    /// <returns>The segments that are not empty, each after a slash.</returns>
    public static ReadOnlySpan<byte> Write(ReadOnlySpan<byte> path, Span<byte> buffer)
    {
        var length = 0;
        while (!path.IsEmpty)
        {
            var slash = path.IndexOf((byte)'/');
            var name = Trim(slash < 0 ? path : path[..slash]);
            path = slash < 0 ? default : path[(slash + 1)..];
            if (name.IsEmpty)
                continue;
            name.CopyTo(buffer[(length + 1)..]);
            buffer[length] = (byte)'/';
            length += 1 + name.Length;
        }

        Ascii.ToLowerInPlace(buffer[..length], out _);
        return buffer[..length];
    }

    private static ReadOnlySpan<byte> Trim(ReadOnlySpan<byte> segment)
    {
        if (segment.ContainsAny(";:%"u8))
            segment = CutAt(CutAt(CutAt(CutAt(segment, ";"u8), "%00"u8), "::$"u8), ":$"u8);
        while (segment.Length >= 3 && IsEscapedSpace(segment[..3]))
            segment = segment[3..];
        segment = segment.TrimEnd((byte)'.');
        while (segment.Length >= 3 && IsEscapedSpace(segment[^3..]))
            segment = segment[..^3].TrimEnd((byte)'.');
        return segment;
    }

    private static ReadOnlySpan<byte> CutAt(ReadOnlySpan<byte> text, ReadOnlySpan<byte> end) =>
        text.IndexOf(end) is >= 0 and var at ? text[..at] : text;

    // A space or a control character.
    private static bool IsEscapedSpace(ReadOnlySpan<byte> text) =>
        text is [(byte)'%', (byte)'0' or (byte)'1', _] or [(byte)'%', (byte)'2', (byte)'0'];
}
