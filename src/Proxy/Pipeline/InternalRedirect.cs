using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Pipeline;

/// <summary>An application's response with <c>X-Accel-Redirect</c>, which names a file in an internal path of its site.</summary>
/// <param name="Relative">The file's decoded path below the root.</param>
/// <param name="Lines">The application's header lines that the client gets.</param>
/// <param name="Server">The server that has named the file. A persistence cookie binds the client to it.</param>
internal sealed record InternalRedirect(StaticFolder Folder, string Relative, byte[] Lines, LoopServer Server)
{
    // These describe the application's own body, or are meant for the proxy.
    private static readonly string[] DroppedHeaders =
    [
        "content-length", "transfer-encoding", "trailer", "upgrade", "content-range", "accept-ranges", "content-encoding", "etag",
        "last-modified", "content-md5", "digest", "content-digest", "repr-digest", "x-sendfile",
    ];

    public static ReadOnlySpan<byte> HeaderName => "x-accel-redirect"u8;

    public static bool IsIn(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, HeaderName))
                return true;
        }

        return false;
    }

    /// <summary>Returns null unless there is one target, in an internal path. The headers of that path then apply to the request.</summary>
    public static InternalRedirect? Read(RequestContext request, LoopServer server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var targets = new List<string?>();
        var lines = new HeadWriter(request.Memory.HeadBuffer);
        foreach (ref var field in head.Fields)
        {
            var name = bytes.Slice(field.Start, field.NameLength);
            var value = head.GetValue(bytes, field);
            if (Ascii.EqualsIgnoreCase(name, HeaderName))
                targets.Add(Decode(value));
            else if (!field.Dropped && !value.IsEmpty && IsKept(name))
                lines.AddField(name, value);
        }

        if (targets is not [{ } path] || lines.Overflowed)
            return null;
        var url = Encoding.ASCII.GetBytes(Patterns.PercentEncode(path));
        var entry = request.Site!.FindTarget(url, withPatterns: false);
        if (entry.Backend.Settings.Http is not { Folder: { IsInternal: true } folder, Route: { } route })
            return null;
        AddHeadersOf(entry, request, url);
        return new InternalRedirect(folder, path[route.StrippedPrefix.Length..].TrimStart('/'), lines.Written.ToArray(), server);
    }

    /// <summary>Decodes once, up to a query, as nginx does. Returns null for a path that is relative or has the segment "..".</summary>
    private static string? Decode(ReadOnlySpan<byte> value)
    {
        var query = value.IndexOf((byte)'?');
        var path = Uri.UnescapeDataString(Encoding.UTF8.GetString(query < 0 ? value : value[..query]));
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(name => name != ".").ToList();
        return path is ['/', ..] && !path.Contains('\0') && !names.Contains("..") ? $"/{string.Join('/', names)}" : null;
    }

    private static bool IsKept(ReadOnlySpan<byte> name)
    {
        var prefix = "x-accel-"u8;
        if (name.Length > prefix.Length && Ascii.EqualsIgnoreCase(name[..prefix.Length], prefix))
            return false;
        foreach (var dropped in DroppedHeaders)
        {
            if (Ascii.EqualsIgnoreCase(name, dropped))
                return false;
        }

        return true;
    }

    /// <summary>Adds the entries around the file, so that their keys win over those of the requested URL.</summary>
    private static void AddHeadersOf(LoopPath entry, RequestContext request, byte[] url)
    {
        var around = request.Site!.ListPaths(url).Where(path => path.IsPattern ? path.Settings.IsInternal : entry.Includes(path));
        request.Paths.Additions.InsertRange(0, around.Except(request.Paths.Entries));
    }
}
