using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Content;
using HaActors.Proxy.Copies;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Stages;

/// <summary>Gives each response that may be compressed a stored copy of its body, or else a <see cref="BodyEncoder"/>.</summary>
internal sealed class CompressionStage : RequestStage
{
    private const int EncoderSize = 128;

    private readonly LoopPool<BodyEncoder> _encoders;
    private readonly ZstandardPool _zstandard;
    private readonly EventLoop _loop;
    private readonly CopyStore _copies;
    private readonly ContentResponder _content;

    public CompressionStage(EventLoop loop, SharedCompressors compressors, CopyStore copies)
        : base("compression")
    {
        _zstandard = loop.Layers.Get<ZstandardPool>();
        _encoders = new(loop, EncoderSize, () => new BodyEncoder(compressors, _zstandard, _encoders!.Return));
        _loop = loop;
        _copies = copies;
        _content = new ContentResponder(loop);
    }

    public override void OnResponse(RequestContext request, ref ResponseEditor response)
    {
        var rules = request.FindRules(keys => keys.SetsCompression);
        if ((rules?.Compression ?? request.Http.Compression) is not { } compression || request.Head.IsHttp10)
            return;
        var accepted = compression.Negotiate(request.Head, request.Bytes);
        var added = response.Changes is { } changes ? changes.Headers.All : default;
        if (accepted.Preferred == ContentCoding.None)
            return;
        if (response.Head.Status == 304 && request.Response.UnmodifiedHead is { } stored)
        {
            DescribeUnmodified(compression, stored, added, ref response);
            return;
        }

        if (!compression.CanCompress(response.Head, response.Bytes, added))
            return;
        if (request is { Response.Source: { } source, ResponseFilters.IsEmpty: true } && accepted.OfCopy != ContentCoding.None
            && _copies.Find(source, accepted.OfCopy, _loop.Now) is { } copy)
        {
            Compression.WriteHeaders(ref response.Writer, accepted.OfCopy, response.Head, response.Bytes);
            _content.ReplaceBody(request, ref response, copy);
            return;
        }

        var zstandard = UsesZstandard(accepted, response.Head, response.Bytes) ? _zstandard.TryRent() : null;
        var coding = zstandard is null ? accepted.Shared : ContentCoding.Zstandard;
        if (coding == ContentCoding.None)
            return;
        Compression.WriteHeaders(ref response.Writer, coding, response.Head, response.Bytes);
        var encoder = _encoders.Rent();
        encoder.Begin(coding, zstandard);
        request.ResponseFilters.Add(encoder);
    }

    private static bool UsesZstandard(AcceptedCodings accepted, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // An event stream would hold its encoder for hours.
        if (accepted.Preferred != ContentCoding.Zstandard || StreamingContent.IsStreamingResponse(head, bytes))
            return false;
        return accepted.Shared == ContentCoding.None || head is not { Body: BodyKind.Length, ContentLength: < ZstandardPool.MinLength };
    }

    private static void DescribeUnmodified(
        Compression compression, scoped ReadOnlySpan<byte> stored, scoped ReadOnlySpan<byte> added, ref ResponseEditor response)
    {
        if (HeaderLines.TryFind(stored, "content-encoding"u8, out _))
            return;
        HeaderLines.TryFind(stored, "content-type"u8, out var type);
        if (HeaderLines.TryFind(added, "content-type"u8, out _))
            type = default;
        if (compression.WouldCompress(response.Head, response.Bytes, added, type))
            Compression.WriteCacheHeaders(ref response.Writer, response.Head, response.Bytes);
    }
}
