using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Log;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>Gives the log of a request what its logins have verified. Allocates nothing.</summary>
internal static class LoggedIdentity
{
    /// <summary>
    /// Replaces each captured header that a login sets. It was captured as the client sent it, before the request's site was known.
    /// </summary>
    public static void ReplaceHeaders(RequestLogText text, RequestContext request, LoopFrontend frontend)
    {
        if (frontend.Http is not { LoginHeaders: { } verified } http)
            return;
        verified.RemoveFrom(request.Head, request.Bytes);
        Replace(frontend.Format.Details, isDetail: true);
        Replace(http.RequestCaptures, isDetail: false);

        void Replace(HeaderCaptures? captures, bool isDetail)
        {
            for (var i = 0; i < captures?.Headers.Length; i++)
            {
                if (!verified.Contains(captures.NameAt(i)))
                    continue;
                var view = request.View(request.ChangesIfAny);
                ReadOnlySpan<byte> last = default;
                for (var at = 0; view.TryGetNextHeader(captures.NameAt(i), ref at, out var value);)
                    last = value;
                if (isDetail)
                    text.ReplaceDetail(i, captures.Cut(i, last));
                else
                    text.ReplaceRequestHeader(i, captures.Cut(i, last));
            }
        }
    }

    /// <summary>Returns the user of a password, the subject of a token, or the user that a login service has named.</summary>
    public static ReadOnlySpan<byte> FindUser(RequestContext request)
    {
        if (request.User is { } user)
            return user;
        if (request.Claims is { } claims)
            return claims.Find("sub"u8).Text;
        if (!request.PassedLogins.HasFlag(LoginKinds.Service))
            return default;
        // Each service has its own names for the headers.
        var lines = request.Changes.Identity.All;
        var name = FindBySuffix(lines, "user"u8);
        name = name.IsEmpty ? FindBySuffix(lines, "username"u8) : name;
        return name.IsEmpty ? FindBySuffix(lines, "email"u8) : name;
    }

    private static ReadOnlySpan<byte> FindBySuffix(ReadOnlySpan<byte> lines, ReadOnlySpan<byte> suffix)
    {
        foreach (var range in lines.Split("\r\n"u8))
        {
            var line = lines[range];
            var colon = line.IndexOf((byte)':');
            if (colon >= suffix.Length && Ascii.EqualsIgnoreCase(line[(colon - suffix.Length)..colon], suffix))
                return HeadSyntax.Trim(line[(colon + 1)..]);
        }

        return default;
    }
}
