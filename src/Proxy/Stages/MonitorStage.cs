using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Responds to the monitor URI. As in HAProxy, successful polls are not counted as requests.</summary>
internal sealed class MonitorStage() : RequestStage("monitor")
{
    private static ReadOnlySpan<byte> Healthy => "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nCache-Control: no-cache\r\n\r\n"u8;

    public override StageResult OnRequest(RequestContext request)
    {
        var uri = request.Http.MonitorUri;
        if (uri.Length == 0)
            return StageResult.Continue;
        var view = request.View();
        if (!view.RawPath.SequenceEqual(uri) && !view.NormalizedPath.SequenceEqual(uri))
            return StageResult.Continue;
        return request.Http.MonitorFail?.Evaluate(view) == true
            ? request.Fail(503, "this is the monitor-uri and monitor-fail applies", SessionOutcome.ClientClosed)
            : request.Respond(Healthy, reason: "this is the monitor-uri", kind: LocalResponseKind.UnloggedMessage);
    }
}
