using HaActors.Proxy.Cors;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Sets the response headers of a site and of its matching paths.</summary>
internal sealed class SiteHeaderStage() : RequestStage("headers")
{
    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (request.Site?.FindCors(request.Paths) is not null)
            CorsPolicy.DropServerHeaders(response.Head, response.Bytes);
        if (request.SubrequestBackend is not null)
        {
            request.AddSiteHeaders(response.Bytes);
            return;
        }

        Set(request.SiteHeaders, request, ref response);
        for (var i = request.Paths.Additions.Count - 1; i >= 0; i--)
            Set(request.Paths.Additions[i].Rules?.OwnHeaders, request, ref response);
    }

    private static void Set(SiteHeaders? headers, RequestContext request, ref ResponseEditor response)
    {
        if (headers is null)
            return;
        var changes = response.Changes ??= request.BeginResponseChanges();
        var view = new MessageView(response.Bytes, response.Head, null, response.Head.Status, request.Client, changes);
        headers.Set(changes, view, isError: response.Head.Status >= 400);
    }
}
