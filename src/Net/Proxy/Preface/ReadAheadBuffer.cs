namespace HaActors.Net.Proxy.Preface;

/// <summary>
/// Holds the decrypted data that connection rules inspect until a server is connected. Unlike plain data, it cannot stay in the socket.
/// </summary>
internal unsafe struct ReadAheadBuffer
{
    private byte* _bytes;
    private int _length;

    public readonly Span<byte> Content => new(_bytes, _length);

    /// <summary>Reads the available data. Returns false if the connection has failed.</summary>
    /// <param name="isFinal">True if the buffer is full or the client has finished sending.</param>
    public bool TryFill(Connection client, out bool isFinal)
    {
        var memory = client.Loop.Memory;
        if (_bytes == null)
            _bytes = memory.RentBuffer();
        var received = 0;
        while (_length < memory.BufferSize && (received = client.Receive(_bytes + _length, memory.BufferSize - _length)) > 0)
            _length += received;
        isFinal = received >= 0;
        var isUsable = isFinal || Connection.WouldBlock();

        // The pump must read the end of stream again, and no further event reports it.
        client.Readable |= isFinal;
        if (_length == 0)
            Release(memory);
        return isUsable;
    }

    /// <summary>Passes the data to a pump that has just begun.</summary>
    public void MoveTo(Pump pump, LoopMemory memory)
    {
        if (_length == 0)
            return;
        pump.ConsumeInput(0, _length, out _, out _);
        pump.Deliver(_bytes, _length);
        Release(memory);
    }

    public void Release(LoopMemory memory)
    {
        if (_bytes != null)
            memory.Return(_bytes);
        this = default;
    }
}
