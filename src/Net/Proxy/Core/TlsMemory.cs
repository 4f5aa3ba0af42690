namespace HaActors.Net.Proxy.Core;

/// <summary>The buffers that OpenSSL holds for a connection.</summary>
[Flags]
internal enum TlsBuffers : byte
{
    None = 0,
    Read = 1,
    Write = 2,
    Handshake = 4,
    All = Read | Write | Handshake,
}

/// <summary>Charges the memory that OpenSSL holds for one connection. Most of it is held only during a transfer.</summary>
internal struct TlsMemory
{
    public TlsBuffers Held { get; private set; }

    public void Begin(LoopMemory memory)
    {
        memory.Charge(MemoryCost.Tls);
        Set(memory, TlsBuffers.All, isHeld: true);
    }

    /// <summary>Records that the handshake is complete. Does nothing if that is already known.</summary>
    public void EndHandshake(LoopMemory memory)
    {
        if ((Held & TlsBuffers.Handshake) != 0)
            Set(memory, TlsBuffers.All, isHeld: false);
    }

    public void Set(LoopMemory memory, TlsBuffers buffers, bool isHeld)
    {
        var next = isHeld ? Held | buffers : Held & ~buffers;
        if (next == Held)
            return;
        memory.Charge((byte.PopCount((byte)next) - byte.PopCount((byte)Held)) * MemoryCost.TlsBuffer);
        Held = next;
    }

    public void End(LoopMemory memory)
    {
        Set(memory, TlsBuffers.All, isHeld: false);
        memory.Release(MemoryCost.Tls);
    }
}
