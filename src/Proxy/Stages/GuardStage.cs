using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Runs the guards of the paths that a request could reach besides its own. See <see cref="LoopSite.Select"/>.</summary>
internal sealed class GuardStage(RuleStage rules) : RequestStage("guards")
{
    public override StageResult OnRequest(RequestContext request)
    {
        for (; request.Paths.NextGuard is { } path; request.Paths.PassGuard())
        {
            if (path.Backend.Http?.Guards is not { } guards)
                return request.Fail(503, $"the guards of {path.Settings.Prefix} are not loaded", SessionOutcome.NoServer);
            request.Client.Trace?.Add(Name, $"those of {path.Settings.Prefix} apply too");
            if (rules.Apply(guards, request) is var result and not StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }

    public override bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) =>
        rules.OnSubresponse(request, head, bytes);
}
