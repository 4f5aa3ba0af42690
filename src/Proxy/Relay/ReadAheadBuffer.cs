using HaActors.Proxy.Core;

namespace HaActors.Proxy.Relay;

/// <summary>
/// Holds the decrypted data that connection rules inspect until a server is connected. Unlike plain data, it cannot stay in the socket.
/// </summary>
internal struct ReadAheadBuffer
{
    private PooledBuffer _bytes;
    private int _length;

    public readonly Span<byte> Content => _bytes.Span[.._length];

    /// <summary>Reads the available data. Returns false if the connection has failed.</summary>
    /// <param name="isFinal">True if the buffer is full or the client has finished sending.</param>
    public bool TryFill(Connection client, out bool isFinal)
    {
        var memory = client.Loop.Memory;
        if (!_bytes.IsRented)
            _bytes = memory.RentBuffer();
        var received = 0;
        while (_length < memory.BufferSize && (received = client.Receive(_bytes.Span[_length..memory.BufferSize])) > 0)
            _length += received;
        isFinal = received >= 0;
        var isUsable = isFinal || Connection.WouldBlock();

        // The pump must read the end of stream again, and no further event reports it.
        client.Readable |= isFinal;
        if (_length == 0)
            Release();
        return isUsable;
    }

    /// <summary>Passes the data to a pump that has just begun.</summary>
    public void MoveTo(Pump pump)
    {
        if (_length == 0)
            return;
        pump.ConsumeInput(0, _length);
        pump.Deliver(Content);
        Release();
    }

    public void Release()
    {
        _bytes.Return();
        _length = 0;
    }
}
