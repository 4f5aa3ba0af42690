using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Pipeline;

/// <summary>Explains why the proxy does not send the file that a response names in <c>X-Accel-Redirect</c> or <c>X-Sendfile</c>.</summary>
internal static class RedirectRefusal
{
    // Leaves room for the remedy in what the node shows of a message.
    private const int MaxPathLength = 250;

    private const string OtherRemedies =
        "let the application send the file itself, or list the web server in front of the node in ha.clients.trusted-proxies.";

    public static Refusal Describe(ResponseHead head, ReadOnlySpan<byte> bytes, bool hasInternalPaths)
    {
        var paths = ListPaths(head, bytes, InternalRedirect.HeaderName);
        var message = paths switch
        {
            [] => $"X-Sendfile names {ListPaths(head, bytes, "x-sendfile"u8).FirstOrDefault()}, but the node never follows that header. "
                + $"Use X-Accel-Redirect and a path with root and internal = on, {OtherRemedies}",
            [var path, ..] when !hasInternalPaths => $"X-Accel-Redirect names {path}, but the site has no internal path. "
                + $"Add a path with root and internal = on, {OtherRemedies}",
            [var path] =>
                $"X-Accel-Redirect names {path}, which is outside the site's internal paths, or has \"..\". Correct the path in the "
                + "application or in X-Accel-Mapping. For a public file, give the site a root with its folder.",
            [var path, ..] => $"X-Accel-Redirect names {path}, but the response has {paths.Count} such headers. Send only one.",
        };
        return new Refusal(RefusalKind.InternalRedirect, message);
    }

    /// <summary>Omits a query, because it may hold a signature or a token.</summary>
    private static List<string> ListPaths(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name)
    {
        var paths = new List<string>();
        foreach (ref var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name))
                paths.Add(PrintableText.Truncate(Encoding.UTF8.GetString(head.GetValue(bytes, field)).Split('?')[0], MaxPathLength));
        }

        return paths;
    }
}
