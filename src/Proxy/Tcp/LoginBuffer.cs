using HaActors.Proxy.Core;
using HaActors.Proxy.Login;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Tcp;

/// <summary>What one side has sent during the login phase. It may hold a password, so it erases the bytes that it gives up.</summary>
internal struct LoginBuffer
{
    private PooledBuffer _bytes;
    private int _length;

    public readonly Span<byte> Content => _bytes.Span[.._length];

    /// <summary>Reads once. The buffer must not be full. Returns the result of <see cref="Connection.Receive"/>.</summary>
    public int Receive(Connection source)
    {
        var memory = source.Loop.Memory;
        var received = source.Receive(memory.Input[..(LoginLimits.MaxInputLength - _length)]);
        if (received <= 0)
            return received;
        memory.EnsureSize(ref _bytes, _length + received, keep: _length);
        memory.Input[..received].CopyTo(_bytes.Span[_length..]);
        memory.Input[..received].Clear();
        _length += received;
        return received;
    }

    public void Remove(int count)
    {
        Content[count..].CopyTo(Content);
        Content[^count..].Clear();
        _length -= count;
        if (_length == 0)
            _bytes.Return();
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

    public void Release() => Remove(_length);
}
