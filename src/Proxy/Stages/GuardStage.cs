using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Runs the guards of the paths that a request could reach besides its own. See <see cref="LoopSite.FindGuard"/>.</summary>
internal sealed class GuardStage(RuleStage rules) : RequestStage("guards")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (request.Site is not { HasGuards: true } site)
            return StageResult.Continue;
        for (; site.FindGuard(request.Head, request.Bytes, ref request.GuardPosition) is { } path; request.GuardPosition++)
        {
            if (request.Http.RulesOf(path.Backend)?.Guards is not { } guards)
                return request.Fail(503, $"the guards of {path.Settings.Prefix} are not loaded", SessionOutcome.NoServer);
            request.Client.Trace?.Add(Name, $"those of {path.Settings.Prefix} apply too");
            if (rules.Apply(guards, request) is var result and not StageResult.Continue)
                return result;
            request.Rules = default;
        }

        return StageResult.Continue;
    }

    public override bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) =>
        rules.OnSubresponse(request, head, bytes);
}
