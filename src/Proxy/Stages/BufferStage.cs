using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.FastCgi;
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
            size = SizeForPhp(request.Head, size, php);
        // A gRPC client may wait for a response before it ends its request.
        if (size == 0 || (request.Script is null && StreamingContent.IsGrpc(request.Head, request.Bytes)))
            return StageResult.Continue;
        return request.AwaitBody(request.MaxBodySize > 0 ? (int)Math.Min(size, request.MaxBodySize) : size);
    }

    /// <summary>FastCGI needs the length in advance. It also has no 100 Continue, which the proxy sends when it begins to buffer.</summary>
    private static int SizeForPhp(RequestHead head, int configured, CompiledPhp php)
    {
        if (head.Body == BodyKind.Chunked)
            return php.MaxBufferedBody;
        return head.TryFind(FieldName.Expect, out _) ? Math.Max(configured, 1) : configured;
    }
}
