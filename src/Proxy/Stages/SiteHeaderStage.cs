using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Sets a site's response headers, and the headers of the matching paths without a target. The first such path wins.</summary>
internal sealed class SiteHeaderStage(RuleStage rules) : RequestStage("headers")
{
    public override StageResult OnRequest(RequestContext request)
    {
        var additions = request.Paths.Additions;
        if (additions is [var only] && request.Paths.Selected!.Includes(only))
            return StageResult.Continue;
        for (var i = additions.Count - 1; i >= 0; i--)
        {
            if (additions[i].Backend.Http?.Added is { } added && rules.Apply(added.RequestHeaders, request) == StageResult.Respond)
                return StageResult.Respond;
        }

        return StageResult.Continue;
    }

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        if (request.SubrequestBackend is not null)
        {
            request.AddSiteHeaders(response.Bytes);
            return;
        }

        Set(request.SiteHeaders, request, ref response);
        for (var i = request.Paths.Additions.Count - 1; i >= 0; i--)
            Set(request.Paths.Additions[i].Backend.Http?.Added?.Headers, request, ref response);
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
