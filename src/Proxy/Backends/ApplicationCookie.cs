using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Backends;

/// <summary>
/// A persistence cookie that servers set (HAProxy <c>cookie NAME prefix</c> and <c>preserve</c>). It is edited in the head that the proxy
/// has written, so that the headers of rules count too, as in HAProxy.
/// </summary>
internal sealed class ApplicationCookie(byte[] name)
{
    private static ReadOnlySpan<byte> Delimiter => "~"u8;

    /// <summary>Removes the prefix from each cookie of this name in a request, even one that names no server.</summary>
    /// <returns>The first server that a prefix names, or null.</returns>
    public LoopServer? RemovePrefixes(scoped ref HeadWriter writer, LoopBackend backend, ref RequestCookieState state)
    {
        LoopServer? bound = null;
        for (var at = 0; TryFindHeader(writer.Written, "cookie:"u8, ref at);)
        {
            var cookies = RestOfLine(writer.Written, at);
            while (RawPairs.TryFindCookie(ref cookies, name, out var value))
            {
                var end = value.IndexOf(Delimiter);
                bound ??= backend.FindByCookie(end < 0 ? value : value[..end]);
                state = bound is null ? RequestCookieState.Invalid : RequestCookieState.Valid;
                if (end < 0 || !writer.Written.Overlaps(value, out var start))
                    continue;
                var removed = end + Delimiter.Length;
                writer.KeepRange(start, removed, writer.Length - start - removed);
                cookies = RestOfLine(writer.Written, start + value.Length - removed);
            }
        }

        return bound;
    }

    /// <summary>Prefixes each cookie of this name in a response. Returns false if there is none.</summary>
    public bool AddPrefixes(scoped ref HeadWriter writer, LoopServer server)
    {
        var isSet = false;
        for (var at = 0; TryFindSetValue(writer.Written, ref at); isSet = true)
        {
            writer.Insert(at, Delimiter);
            writer.Insert(at, server.Cookie);
        }

        return isSet;
    }

    public bool IsSetBy(ReadOnlySpan<byte> response)
    {
        var at = 0;
        return TryFindSetValue(response, ref at);
    }

    /// <summary>Advances to the next value that a response sets for the cookie.</summary>
    private bool TryFindSetValue(ReadOnlySpan<byte> head, ref int at)
    {
        while (TryFindHeader(head, "set-cookie:"u8, ref at))
        {
            var line = RestOfLine(head, at);
            var equals = line.IndexOf((byte)'=');
            if (equals < 0 || !HeadSyntax.Trim(line[..equals]).SequenceEqual(name))
                continue;
            at += line.Length - line[(equals + 1)..].TrimStart(" \t"u8).Length;
            return true;
        }

        return false;
    }

    /// <summary>Advances past the next line start that has this name and colon.</summary>
    private static bool TryFindHeader(ReadOnlySpan<byte> head, ReadOnlySpan<byte> start, ref int at)
    {
        while (head[at..].IndexOf((byte)'\n') is >= 0 and var end)
        {
            at += end + 1;
            if (head.Length - at < start.Length || !Ascii.EqualsIgnoreCase(head.Slice(at, start.Length), start))
                continue;
            at += start.Length;
            return true;
        }

        return false;
    }

    private static ReadOnlySpan<byte> RestOfLine(ReadOnlySpan<byte> head, int at) =>
        head.Slice(at, Math.Max(head[at..].IndexOfAny("\r\n"u8), 0));
}
