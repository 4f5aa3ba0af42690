using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Runs the guards of a site with paths, each from the entry that sets it. See <see cref="LoopSite.Select"/>.</summary>
internal sealed class GuardStage(RuleStage rules) : RequestStage("guards")
{
    public override StageResult OnRequest(RequestContext request)
    {
        for (; request.Paths.NextGuard is var (path, kind); request.Paths.PassGuard())
        {
            if (path.Rules?.GetGuard(kind) is not { } guards)
                return request.Fail(503, $"the guards of {path.Settings.Prefix} are not loaded", SessionOutcome.NoServer);
            if (request.Client.Trace is { } trace && !request.IsReplay && !request.Paths.Entries.Contains(path))
                trace.Add(Name, $"those of {path.Settings.Prefix} apply too");
            if (rules.Apply(guards, request) is var result and not StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }

    public override bool OnSubresponse(RequestContext request, ResponseHead head, ReadOnlySpan<byte> bytes) =>
        rules.OnSubresponse(request, head, bytes);
}
