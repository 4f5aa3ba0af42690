using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Runs the rules of the matching paths without a target, unless the request's backend has them. They never wait.</summary>
internal sealed class AddedRulesStage(RuleStage rules) : RequestStage("added-rules")
{
    public override StageResult OnRequest(RequestContext request)
    {
        foreach (var path in request.Paths.Additions)
        {
            if (request.Paths.Selected!.Includes(path) || path.Backend.Http is not { Added: { } added } own)
                continue;
            request.Client.Trace?.Add("site", $"{path.Settings.Prefix} adds its keys");
            own.Reserved?.RemoveFrom(request.Head, request.Bytes);
            if (rules.Apply(added.Rules, request) is var result and not StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        foreach (var path in request.Paths.Additions)
        {
            if (!request.Paths.Selected!.Includes(path) && path.Backend.Http?.Added?.ResponseRules is { IsEmpty: false } added)
                RuleStage.Apply(added, request, ref response);
        }
    }
}
