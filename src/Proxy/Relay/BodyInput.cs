using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Relay;

/// <summary>How a body arrives, and how its end is recognized.</summary>
internal enum BodyFraming : byte
{
    None,
    Length,

    /// <summary>In chunked coding, which is forwarded as it is unless a filter or the sink needs the plain content.</summary>
    Chunks,

    /// <summary>As plain content, until the source's protocol reports the end.</summary>
    Frames,
    UntilClose,

    /// <summary>From memory instead of a connection.</summary>
    Content,
}

/// <summary>Follows the framing of the body that a <see cref="Pump"/> reads, to find its content, its end and its trailers.</summary>
internal struct BodyInput
{
    private long _remaining;            // the rest of a known length, or of the limit for an unknown one
    private ChunkedBody? _chunked;      // created for the first chunked body

    public Connection Source { get; private set; }

    public BodyFraming Framing { get; private set; }

    /// <summary>True once the whole body has been read.</summary>
    public bool IsAllRead { readonly get; set; }

    public readonly bool ForwardsChunks => Framing == BodyFraming.Chunks && !_chunked!.Filter.Decodes;

    public readonly bool IsMalformed => Framing == BodyFraming.Chunks && _chunked!.Filter.IsMalformed;

    /// <summary>True if the content exceeds the <see cref="Limit"/>.</summary>
    public readonly bool IsTooLarge => _remaining < (Framing == BodyFraming.Chunks ? _chunked!.Filter.ContentLength : 0);

    /// <summary>The number of bytes that can be forwarded without parsing.</summary>
    public readonly long OpaqueBytes => Framing == BodyFraming.Chunks ? _chunked!.Filter.DataRemaining : _remaining;

    /// <summary>Whether the source has ended its message, which some protocols do separately from the body.</summary>
    public readonly MessageEnd End => HasSeparateEnd ? Source.Protocol.InputEnd : MessageEnd.Complete;

    public readonly ReadOnlySpan<byte> Trailers => Framing switch
    {
        BodyFraming.Chunks => _chunked!.Trailers[..^2],
        _ => HasSeparateEnd ? Source.Protocol.InputTrailers : default,
    };

    private readonly bool HasSeparateEnd => Framing != BodyFraming.Content && !Source.Protocol.UsesChunkedCoding;

    /// <param name="length">The length for <see cref="BodyKind.Length"/>.</param>
    public void Begin(BodyKind kind, long length, Connection source, Connection? sink)
    {
        Framing = kind switch
        {
            BodyKind.None => BodyFraming.None,
            BodyKind.Length => BodyFraming.Length,
            BodyKind.Chunked => source.Protocol.UsesChunkedCoding ? BodyFraming.Chunks : BodyFraming.Frames,
            _ => BodyFraming.UntilClose,
        };
        Source = source;
        _remaining = kind == BodyKind.Length ? length : long.MaxValue;
        IsAllRead = kind == BodyKind.None;
        if (Framing == BodyFraming.Chunks)
            (_chunked ??= new ChunkedBody()).Begin(decodes: sink?.Protocol.UsesChunkedCoding == false);
    }

    /// <summary>Turns the body that has just begun into one that comes from memory.</summary>
    public void UseContent() => Framing = BodyFraming.Content;

    /// <summary>Makes a chunked body yield its plain content. Call it before any input is consumed.</summary>
    public readonly void DecodeChunks()
    {
        if (Framing == BodyFraming.Chunks)
            _chunked!.Filter.Decodes = true;
    }

    /// <summary>Like <see cref="DecodeChunks()"/>, and converts the output so far in place. Returns its new length.</summary>
    public readonly int DecodeChunks(Span<byte> consumed) => ForwardsChunks ? _chunked!.StartDecoding(consumed) : consumed.Length;

    /// <summary>Limits the content of a chunked body, including what has been read. Call it once.</summary>
    public void Limit(long maxLength)
    {
        if (Framing is BodyFraming.Chunks or BodyFraming.Frames)
            _remaining -= long.MaxValue - maxLength;
    }

    /// <summary>Processes bytes that were read, and returns the number that belong to the body.</summary>
    /// <param name="output">The range of the buffer to forward.</param>
    public int Consume(Span<byte> buffer, int at, int count, out Span<byte> output)
    {
        var consumed = count;
        switch (Framing)
        {
            case BodyFraming.Chunks:
                consumed = _chunked!.Filter.Process(buffer, at, count, out var start, out var length);
                IsAllRead = _chunked.Filter.IsComplete;
                output = buffer.Slice(start, length);
                return consumed;
            case BodyFraming.Length:
                consumed = (int)Math.Min(count, _remaining);
                Skip(consumed);
                break;
            case BodyFraming.Frames:
                _remaining -= count;
                IsAllRead = End == MessageEnd.Complete;
                break;
            case BodyFraming.None or BodyFraming.Content:
                consumed = 0;
                break;
        }

        output = buffer.Slice(at, consumed);
        return consumed;
    }

    /// <summary>Counts <see cref="OpaqueBytes"/> that were read.</summary>
    public void Skip(int count)
    {
        if (Framing == BodyFraming.Length)
            IsAllRead = (_remaining -= count) == 0;
        else if (Framing == BodyFraming.Chunks)
            _chunked!.Filter.SkipData(count);
    }
}
