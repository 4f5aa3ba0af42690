namespace HaActors.Net.Native.Quic;

/// <summary>Issues the IDs of a connection.</summary>
internal interface IPacketIdSource
{
    /// <param name="resetToken">Receives the ID's stateless reset token.</param>
    PacketId AddId(Span<byte> resetToken);

    void RemoveId(in PacketId id);
}

/// <summary>
/// Receives the events of a connection's request streams. The libraries are not reentrant, so a handler only records an event, and acts
/// on it after the call of <see cref="QuicConnection"/> has returned. Received bytes are valid only during the call.
/// </summary>
internal interface IQuicHandler
{
    /// <summary>Delivers a field of the head or of the trailers.</summary>
    void OnField(long stream, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

    void OnHeadEnd(long stream);

    void OnData(long stream, ReadOnlySpan<byte> data);

    void OnRequestEnd(long stream);

    /// <summary>The client has abandoned its request, or refuses the response.</summary>
    void OnCancelled(long stream);

    /// <summary>Delivers a PRIORITY_UPDATE frame. Its stream may have closed, or may not be open yet.</summary>
    void OnPriorityUpdate(long stream, ReadOnlySpan<byte> value);

    /// <summary>Called when nghttp3 has nothing to send. Returns a stream for which <see cref="TakeBody"/> now has data, or null.</summary>
    long? StartNextTurn();

    /// <summary>Returns the next part of a response. It must be unmanaged memory that lasts until it is acknowledged or closed.</summary>
    ReadOnlySpan<byte> TakeBody(long stream, out BodyEnd end);

    void OnAcknowledged(long stream, int count);

    void OnClosed(long stream);
}
