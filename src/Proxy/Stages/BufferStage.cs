using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Applies <c>buffer-requests</c>: the request waits for its body, so that a slow client occupies no server.</summary>
internal sealed class BufferStage() : RequestStage("buffer")
{
    public override StageResult OnRequest(RequestContext request)
    {
        if (request.Head.Body == BodyKind.None || request.BodyBufferSize > 0 || request.Client.Trace is not null)
            return StageResult.Continue;
        var size = request.BackendRules?.RequestBufferSize ?? request.Backend!.Settings.Http.RequestBufferSize;
        if (request.BackendRules?.Php is { } php)
        {
            // FastCGI needs the length in advance.
            request.NeedsWholeBody = size > 0 || request.Head.Body == BodyKind.Chunked;
            if (request.NeedsWholeBody)
                return request.AwaitBody(php.MaxBufferedBody);
            // It also has no 100 Continue, which the proxy sends when it begins to buffer.
            return request.Head.TryFind(FieldName.Expect, out _) ? request.AwaitBody(1) : StageResult.Continue;
        }

        // A gRPC client may wait for a response before it ends its request.
        if (size == 0 || StreamingContent.IsGrpc(request.Head, request.Bytes))
            return StageResult.Continue;
        return request.AwaitBody(request.MaxBodySize > 0 ? (int)Math.Min(size, request.MaxBodySize) : size);
    }
}
