using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Assigns the backend that a rule has selected, or else the frontend's default.</summary>
internal sealed class BackendSelectionStage() : RequestStage("backend-selection")
{
    public const string NoBackend = "no rule selects a backend, and the frontend has no default backend";

    public override StageResult OnRequest(RequestContext request)
    {
        var backend = (LoopBackend?)request.Rules.Backend ?? request.Frontend.Backend;
        if (backend.Name.Length == 0)
            return request.Fail(503, NoBackend, SessionOutcome.NoServer);
        request.SelectBackend(backend);
        request.BackendRules?.Reserved?.RemoveFrom(request.Head, request.Bytes);
        if (request.BackendRules?.PassCookie is { } cookie)
            request.TakePass(cookie);
        if (backend.Settings.Http.Route is { Target: RouteTarget.Servers })
        {
            ReservedHeaders.CgiVariables.RemoveFrom(request.Head, request.Bytes);
            ForwardedPrefix.Filter(request);
        }

        if (!request.IsReplay)
            request.Client.Trace?.Add("backend", backend.Name);
        if (request.BackendRules?.Php is not { RunsOneProgram: true })
            return StageResult.Continue;
        request.Script = PhpScript.Program;
        // The program would see less of the path than the guards.
        return request.View().NormalizedPath.IndexOf("%00"u8) < 0
            ? StageResult.Continue
            : request.Fail(400, "the path contains a NUL character");
    }
}
