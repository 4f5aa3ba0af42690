using System.Buffers;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Preface;

/// <summary>
/// Distinguishes an HTTP request from other protocols (HAProxy <c>req.proto_http</c>). Unlike <see cref="RequestHead"/>, it checks only
/// the shape of the head, so it also accepts CONNECT, HTTP/0.9, the HTTP/2 preface and related protocols such as RTSP.
/// </summary>
internal static class HttpDetector
{
    private static readonly SearchValues<byte> Version = SearchValues.Create("./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"u8);

    public static PrefaceState Read(ReadOnlySpan<byte> bytes)
    {
        bytes = bytes.TrimStart("\r\n"u8);
        var isComplete = TryReadLine(ref bytes, out var line);
        var method = ReadWord(ref line);
        var target = ReadWord(ref line);
        if (method.ContainsAnyExcept(HeadSyntax.Token) || (method.IsEmpty && !target.IsEmpty)
            || target.ContainsAnyExceptInRange((byte)'!', (byte)'~') || line.ContainsAnyExcept(Version))
        {
            return PrefaceState.Invalid;
        }

        if (!isComplete)
            return PrefaceState.Incomplete;

        // HTTP/0.9 has no version, no headers and only one method.
        if (line.IsEmpty)
            return method.SequenceEqual("GET"u8) && !target.IsEmpty ? PrefaceState.Complete : PrefaceState.Invalid;
        return ReadHeaders(bytes);
    }

    private static PrefaceState ReadHeaders(ReadOnlySpan<byte> bytes)
    {
        for (var mayFold = false; TryReadLine(ref bytes, out var line); mayFold = true)
        {
            if (line.IsEmpty)
                return PrefaceState.Complete;
            var hasName = line.IndexOfAnyExcept(HeadSyntax.Token) is > 0 and var end && line[end] == ':';
            if (!hasName && !(mayFold && HeadSyntax.IsWhiteSpace(line[0])))
                return PrefaceState.Invalid;
        }

        return PrefaceState.Incomplete;
    }

    /// <summary>Returns false, with the partial line, if the line feed is missing.</summary>
    private static bool TryReadLine(scoped ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> line)
    {
        var end = bytes.IndexOf((byte)'\n');
        line = end < 0 ? bytes : bytes[..end];
        if (line is [.., (byte)'\r'])
            line = line[..^1];
        bytes = bytes[(end + 1)..];
        return end >= 0;
    }

    private static ReadOnlySpan<byte> ReadWord(scoped ref ReadOnlySpan<byte> line)
    {
        var word = line.IndexOfAny(" \t"u8) is >= 0 and var end ? line[..end] : line;
        line = line[word.Length..].TrimStart(" \t"u8);
        return word;
    }
}
