using System.Buffers.Text;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>
/// Corrects the redirects of a site's server that cannot be meant as they are: to the server's own address, and to the stripped path with
/// a slash appended. Any other path may be right, because the application may know its prefix or lead to another part of the site.
/// </summary>
internal sealed class LocationStage() : RequestStage("location")
{
    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (response.Head.Status is not (201 or (>= 300 and < 400)) || request.ServerName is not { } name
            || request.BackendRules?.StrippedPrefix is not { } prefix || request.Backend!.FindByName(name)?.Settings is not { } server)
        {
            return;
        }

        foreach (ref var field in response.Head.Fields)
        {
            if (field.Dropped || !MessageHead.IsNamed(response.Bytes, field, "location"u8))
                continue;
            if (FindPath(response.Head.GetValue(response.Bytes, field), server, request, prefix) is not [(byte)'/', ..] path)
                continue;
            field.Dropped = true;
            response.Writer.Add("Location: "u8);
            response.Writer.Add(prefix);
            // Two slashes would make the first segment a host name.
            response.Writer.Add((byte)'/');
            response.Writer.Add(path.TrimStart("/\\"u8));
            response.Writer.Add("\r\n"u8);
        }
    }

    /// <summary>Returns the path and query of a location that needs correcting; otherwise empty.</summary>
    private static ReadOnlySpan<byte> FindPath(ReadOnlySpan<byte> location, ServerSettings server, RequestContext request, byte[] prefix)
    {
        var scheme = location.StartsWith("https://"u8) ? "https://".Length : "http://".Length;
        if (location.StartsWith("https://"u8) || location.StartsWith("http://"u8))
        {
            var rest = location[scheme..];
            var authority = rest.IndexOf((byte)'/') is >= 0 and var slash ? rest[..slash] : rest;
            location = authority.Length < rest.Length ? rest[authority.Length..] : "/"u8;
            request.Head.TryGetValue(request.Bytes, "host"u8, out var host);
            if (!Ascii.EqualsIgnoreCase(authority, host))
                return IsAddressOf(server, authority) ? location : default;
        }

        return prefix.Length > 0 && request.ChangesIfAny is { HasTarget: true } sent && location.StartsWith(sent.Path)
            && location[sent.Path.Length..] is [(byte)'/'] or [(byte)'/', (byte)'?', ..] && !sent.Path.EndsWith((byte)'/')
            ? location
            : default;
    }

    // Without a port, the name may be the public one of another site.
    private static bool IsAddressOf(ServerSettings server, ReadOnlySpan<byte> authority) =>
        authority.LastIndexOf((byte)':') is > 0 and var colon && Ascii.EqualsIgnoreCase(authority[..colon].Trim("[]"u8), server.Host)
        && Utf8Parser.TryParse(authority[(colon + 1)..], out int port, out _) && port == server.Port;
}
