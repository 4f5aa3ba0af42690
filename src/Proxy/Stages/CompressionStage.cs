using HaActors.Net.Model;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Adds a <see cref="BodyEncoder"/> to each response that may be compressed.</summary>
internal sealed class CompressionStage : RequestStage
{
    private const int EncoderSize = 128;

    private readonly LoopPool<BodyEncoder> _encoders;

    public CompressionStage(EventLoop loop, SharedCompressors compressors)
        : base("compression") => _encoders = new(loop, EncoderSize, () => new BodyEncoder(compressors, _encoders!.Return));

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        var rules = request.FindRules(keys => keys.SetsCompression);
        if ((rules?.Compression ?? request.Http.Compression) is not { } compression || request.Head.IsHttp10)
            return;
        var coding = compression.Negotiate(request.Head, request.Bytes);
        var added = response.Changes is { } changes ? changes.Headers.All : default;
        if (coding == ContentCoding.None || !compression.CanCompress(response.Head, response.Bytes, added))
            return;
        Compression.WriteHeaders(ref response.Writer, coding, response.Head, response.Bytes);
        var encoder = _encoders.Rent();
        encoder.Begin(coding);
        request.ResponseFilters.Add(encoder);
    }
}
