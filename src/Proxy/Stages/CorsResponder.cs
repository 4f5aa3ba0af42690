using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Cors;
using HaActors.Proxy.Guards;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>
/// Applies <c>cors</c> as soon as the site is known, so that every refusal has its headers. It is not a stage, so that other sites do not
/// pay for a call.
/// </summary>
internal sealed class CorsResponder
{
    private readonly BackendSelectionStage _selection = new();
    private readonly RuleStage _rules = new(RuleOwner.Backend);

    public StageResult OnRequest(RequestContext request, CorsPolicy policy)
    {
        request.Head.TryGetValue(request.Bytes, "origin"u8, out var origin);
        if (CorsPolicy.IsPreflight(request.Head, request.Bytes))
            return RespondToPreflight(request, policy, origin);
        if (!origin.IsEmpty)
            request.Client.Trace?.Add("cors", policy.Allows(origin) ? "the origin may read the response" : "the origin is not listed");
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        policy.WriteHeaders(ref writer, origin);
        return !writer.Overflowed && request.ResponseHeaders.TryAppend(writer.Written)
            ? StageResult.Continue
            : request.Fail(500, "the headers of cors do not fit into a response");
    }

    /// <summary>A preflight has no credentials, and a browser hides its status. So it meets no login, rule or limit of the site.</summary>
    private StageResult RespondToPreflight(RequestContext request, CorsPolicy policy, ReadOnlySpan<byte> origin)
    {
        var result = LimitStage.OnPreflight(request);
        if (result == StageResult.Continue)
            result = _selection.OnRequest(request);
        if (result == StageResult.Continue)
            result = CheckAddress(request);
        if (result != StageResult.Continue)
            return result;
        if (!policy.Allows(origin))
            return request.Fail(403, "cors.origins does not list the origin of the preflight");
        var writer = new HeadWriter(request.Memory.HeadBuffer[..request.Memory.BufferSize]);
        policy.WritePreflight(ref writer, origin, request.Head, request.Bytes);
        return writer.Overflowed
            ? request.Fail(431, "the preflight requests too many headers")
            : request.Respond(writer.Written, reason: "cors allows the origin of the preflight");
    }

    /// <summary>Applies <c>deny</c> and <c>allow</c>.</summary>
    private StageResult CheckAddress(RequestContext request)
    {
        if (request.Paths.Selected is null)
            return request.BackendRules is { } rules ? _rules.Apply(rules.AddressGuards, request) : StageResult.Continue;
        for (; request.Paths.NextGuard is (var path, (GuardKinds.Deny or GuardKinds.Allow) and var kind); request.Paths.PassGuard())
        {
            if (path.Rules?.GetGuard(kind) is not { } guards)
                return request.Fail(503, $"the guards of {path.Settings.Prefix} are not loaded", SessionOutcome.NoServer);
            if (_rules.Apply(guards, request) is var result and not StageResult.Continue)
                return result;
        }

        return StageResult.Continue;
    }
}
