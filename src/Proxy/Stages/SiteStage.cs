using System.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Guards;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Selects the site and path of a request, and with them its backend. No rule can select another one afterwards.</summary>
internal sealed class SiteStage(EventLoop loop, ListedHosts listed) : RequestStage("site")
{
    private readonly CorsResponder _cors = new();

    public override StageResult OnRequest(RequestContext request)
    {
        if (request.Head.AcceptsNonAscii && !Ascii.IsValid(request.Head.RequestLine(request.Bytes)))
            return request.Fail(414, "the target is too long once it is escaped");
        var received = request.Frontend;
        if (request.Http.Sites is not { } sites || FindSite(request, sites) is not { } site)
            return StageResult.Continue;
        if (request.Frontend != received && FindRefusal(request) is { } refusal)
            return request.Fail(403, refusal);
        var path = site.Select(request.Head, request.Bytes, request.Paths);
        request.Site = site;
        request.SkipsLog = !(request.Paths.FindLogSetting() ?? site.Settings.IsLogged);
        request.LogFields = (request.Paths.FindLogFieldSource() ?? path).Backend.Http?.LogFields;
        request.Rules.Backend = path.Backend;
        KeepPathIfUnguarded(request, site, path);
        request.SiteHeaders = (request.Paths.Longest ?? path).Backend.Http?.SiteHeaders;
        if (request.Client.Trace is { } trace)
        {
            trace.Add(Name, $"{site.Settings.Name} {path.Settings.Prefix}".TrimEnd());
            KeySources.Describe(request.Paths, trace);
        }

        return site.FindCors(request.Paths) is { } cors ? _cors.OnRequest(request, cors) : StageResult.Continue;
    }

    /// <summary>
    /// Without guards and rewrites, servers get a path with dot segments as it was sent, unless those change its target. A script and its
    /// PATH_INFO still come from the normalized path, as in nginx.
    /// </summary>
    private static void KeepPathIfUnguarded(RequestContext request, LoopSite site, LoopPath selected)
    {
        var sent = request.Head.Path(request.Bytes);
        if (!UriNormalizer.MayNeedNormalizing(sent, query: default) || LimitStage.FindTraits(request) != RuleTraits.None
            || selected.Backend is not { Settings.Http.Route.Target: RouteTarget.Servers, Http: { } rules })
        {
            return;
        }

        var target = request.Head.Normalized;
        target.Load(sent, request.Head.Query(request.Bytes));
        // Removing a prefix from /app/../app/a would lead above the server's root.
        if (target.HasDotSegments && (rules.StrippedPrefix is [] || target.IsAmbiguous)
            && site.FindTarget(sent, withPatterns: true) == site.FindTarget(target.Path, withPatterns: true))
        {
            target.KeepDotSegments();
        }
    }

    /// <summary>Judges a request that has moved to the TLS frontend as if its proxy had connected there, without a certificate.</summary>
    private static string? FindRefusal(RequestContext request)
    {
        var secure = request.Frontend;
        request.Head.TryGetValue(request.Bytes, "host"u8, out var host);
        if (secure.Tls?.PolicyFor(request.Head.NormalizeHost(host, out var length)[..length]) is { IsRequired: true })
            return "the host requires a client certificate, so its trusted proxy must connect by HTTPS";
        if (secure.Rules is not { } rules)
            return null;
        if (rules.TestsPort)
            return "a connection rule of sites-https tests the port, so the trusted proxy must connect by HTTPS";
        var visitor = request.Client.Visitor;
        request.Client.Visitor = null;
        var isAdmitted = rules.StillAdmits(request.Client);
        request.Client.Visitor = visitor;
        return isAdmitted ? null : "a connection rule of sites-https rejects the trusted proxy";
    }

    /// <summary>Behind a trusted proxy, the client's scheme can differ from that of the connection.</summary>
    private LoopSite? FindSite(RequestContext request, SiteTable sites)
    {
        var site = sites.Find(request.Head, request.Bytes, listed);
        if (request.Client.Visitor is not { } visitor)
            return site;
        if (!visitor.UsesTls)
            return site is { IsRedirectedToHttps: true } ? sites.RedirectFor(site.Settings) : site;
        // A redirect would loop. The request passes the limits and rules of the site's own frontend, but cannot pass its handshake.
        if (!sites.IsRedirect(site) || loop.Frontends.FindOpen(SiteSettings.TlsFrontend) is not { Http.Sites: { } secureSites } secure
            || request.Frontend.IsRetired || secure.IsRetired)
        {
            return site;
        }

        request.MoveTo(secure);
        return secureSites.Find(request.Head, request.Bytes, listed);
    }
}
