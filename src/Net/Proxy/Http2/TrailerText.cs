using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy.Http2;

/// <summary>The fields behind a body, as lines. See <see cref="FieldText"/>.</summary>
internal sealed class TrailerText(StreamMemory memory, int longest) : FieldText(memory, longest)
{
    /// <summary>Begins a list.</summary>
    public new void Begin() => base.Begin();

    // RFC 9113 section 8.1: there are none here.
    protected override bool TakePseudo(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => false;

    protected override bool Start() => true;

    // RFC 9110 section 6.5.1: a trailer must not change how the message is framed, routed or trusted.
    protected override bool Wants(FieldName name, ReadOnlySpan<byte> value) => name == FieldName.Other;
}
