using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>Keeps guarded files out of shared caches, such as a CDN. Their lifetime in a browser stays.</summary>
internal sealed class PrivateFileStage(EventLoop loop) : RequestStage("private-files")
{
    private byte[] Buffer => field ??= new byte[loop.Memory.BufferSize];

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (!(request.ServesFile || request.Redirect is not null) || !(request.HasLogin || request.IsPrivate || IsAllowedByProxy(request)))
            return;
        var changes = response.Changes ??= request.BeginResponseChanges();
        var view = new MessageView(response.Bytes, response.Head, null, response.Head.Status, request.Client, changes);
        var line = new HeadWriter(Buffer);
        line.Add("Cache-Control: private"u8);
        for (var at = 0; view.TryGetNextHeader("cache-control"u8, ref at, out var list);)
        {
            while (HeadSyntax.TryReadElement(ref list, out var directive))
            {
                if (directive.IsEmpty || IsAboutSharing(directive))
                    continue;
                line.Add(", "u8);
                line.Add(directive);
            }
        }

        line.Add("\r\n"u8);
        changes.Delete("cache-control"u8, view);
        // A CDN prefers these headers.
        changes.Delete("cdn-cache-control"u8, view);
        changes.Delete("surrogate-control"u8, view);
        if (line.Overflowed || !changes.Headers.TryAppend(line.Written))
            changes.Headers.TryAppend("Cache-Control: private\r\n"u8);
    }

    // A proxy that names no client has been admitted itself, with all its visitors.
    private static bool IsAllowedByProxy(RequestContext request) =>
        request.Client.Visitor is { NamesClient: true }
        && (request.Paths.Selected is null ? request.BackendRules is { ExcludesClients: true } : request.Paths.ExcludesClients());

    private static bool IsAboutSharing(ReadOnlySpan<byte> directive)
    {
        var name = directive.IndexOf((byte)'=') is >= 0 and var end ? directive[..end] : directive;
        return Ascii.EqualsIgnoreCase(name, "public"u8) || Ascii.EqualsIgnoreCase(name, "private"u8)
            || Ascii.EqualsIgnoreCase(name, "s-maxage"u8);
    }
}
