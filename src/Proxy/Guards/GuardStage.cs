using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Guards;

/// <summary>
/// Runs the guards of a site with paths, each from the entry that sets it; see <see cref="LoopSite.Select"/>. Outside the sites, runs those
/// of the backends that another reading of the path selects.
/// </summary>
internal sealed class GuardStage(RuleStage rules) : RequestStage("guards")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (request is { ChangesIfAny.Disputes: { } disputes, IsForSite: false, IsReplay: false })
            return CheckOtherBackends(request, disputes);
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

    private StageResult CheckOtherBackends(RequestContext request, Disputes disputes)
    {
        disputes.Settle(request.Frontend.Backend);
        for (; disputes.Backends.TryPeek(out var next); disputes.Backends.Dequeue())
        {
            if (next != request.Backend && Check(request, (LoopBackend)next) is var result and not StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }

    private StageResult Check(RequestContext request, LoopBackend other)
    {
        if (other.Name.Length > 0)
            request.Client.Trace?.Add(Name, $"those of the backend {other.Name} apply too");
        other.Http?.Reserved?.RemoveFrom(request.Head, request.Bytes);
        var result = other.Http is { } http ? rules.Apply(http.Rules.Guards, request) : StageResult.Continue;
        // A frontend may close paths by giving them no server.
        return result == StageResult.Continue && other is { ServerCount: 0, Http: not { Folder: not null } }
            ? request.Fail(503, "another reading of the path selects no backend, or one without servers", SessionOutcome.NoServer)
            : result;
    }
}
