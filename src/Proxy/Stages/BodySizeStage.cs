using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Applies <c>max-body-size</c>. A body of unknown length is checked while it is forwarded.</summary>
internal sealed class BodySizeStage() : RequestStage("body-size")
{
    public override StageResult OnRequest(RequestContext request)
    {
        var ofBackend = request.FindRules(keys => keys.SetsBodySize)?.MaxBodySize ?? request.Backend!.Settings.Http.MaxBodySize;
        request.MaxBodySize = ofBackend > 0 ? ofBackend : request.Http.Settings.MaxBodySize;
        return request.MaxBodySize > 0 && request.Head.ContentLength > request.MaxBodySize
            ? request.Fail(413, "the body exceeds max-body-size")
            : StageResult.Continue;
    }
}
