namespace HaActors.Proxy.Preface;

/// <summary>The parts of a client's first bytes that connection rules can test. A part that is not known is empty.</summary>
internal readonly ref struct ClientPreface
{
    public ReadOnlySpan<byte> ServerName { get; init; }

    /// <summary>An ALPN list, for <see cref="ClientHello.TryReadProtocol"/>.</summary>
    public ReadOnlySpan<byte> Protocols { get; init; }

    /// <summary>The data for the server that has arrived so far.</summary>
    public Span<byte> Content { get; init; }
}
