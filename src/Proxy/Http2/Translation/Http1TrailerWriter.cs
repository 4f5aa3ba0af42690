using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Http2.Translation;

/// <summary>Converts HTTP/2 trailers to HTTP/1 lines. See <see cref="Http1HeadWriter"/>.</summary>
internal sealed class Http1TrailerWriter(StreamMemory memory, int maxLength) : Http1HeadWriter(memory, maxLength)
{
    /// <summary>Begins a trailer block.</summary>
    public new void Begin() => base.Begin();

    // RFC 9113 section 8.1: trailers must not contain pseudo-headers.
    protected override bool TryAddPseudoHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => false;

    protected override bool TryWriteStartLine() => true;

    // RFC 9110 section 6.5.1: a trailer must not change how the message is framed, routed or trusted.
    protected override bool FilterField(FieldName name, ReadOnlySpan<byte> value) => name == FieldName.Other;
}
