using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Selects the site and path of a request, and with them its backend. No rule can select another one afterwards.</summary>
internal sealed class SiteStage() : RequestStage("site")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (request.Http.Sites?.Find(request.Head, request.Bytes) is not { } site)
            return StageResult.Continue;
        var path = site.Select(request.Head, request.Bytes);
        request.Site = site;
        request.Rules.Backend = path.Backend;
        request.SiteHeaders = request.Http.RulesOf(path.Backend)?.SiteHeaders;
        request.Client.Trace?.Add(Name, $"{site.Settings.Name} {path.Settings.Prefix}".TrimEnd());
        return StageResult.Continue;
    }

    // The rejection of a login service passes the response rules of that service's backend, not those of the site.
    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (request.SubrequestBackend is not null)
            request.AddSiteHeaders(response.Bytes);
    }
}
