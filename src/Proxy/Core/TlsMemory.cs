using HaActors.Net.Native.Tls;

namespace HaActors.Proxy.Core;

/// <summary>The buffers that OpenSSL holds for a connection.</summary>
[Flags]
internal enum TlsBuffers : byte
{
    None = 0,
    Read = 1,
    Write = 2,
    Handshake = 4,
    LongMessage = 8,
    All = Read | Write | Handshake | LongMessage,
}

/// <summary>Charges the memory that OpenSSL holds for one connection. Most of it is held only during a transfer.</summary>
internal struct TlsMemory
{
    public TlsBuffers Held { get; private set; }

    public void Begin(LoopMemory memory)
    {
        memory.Charge(MemoryCost.Tls);
        Set(memory, TlsBuffers.Read | TlsBuffers.Write | TlsBuffers.Handshake, isHeld: true);
    }

    /// <summary>Records the result of a call that may have advanced the handshake.</summary>
    public void TrackHandshake(LoopMemory memory, nint connection, TlsResult result)
    {
        if ((Held & TlsBuffers.Handshake) == 0)
            return;
        if (result == TlsResult.Done || OpenSsl.IsHandshakeComplete(connection))
            Set(memory, TlsBuffers.All, isHeld: false);
        else if (OpenSsl.MayHoldLongMessage(connection))
            Set(memory, TlsBuffers.LongMessage, isHeld: true);
    }

    public void Set(LoopMemory memory, TlsBuffers buffers, bool isHeld)
    {
        var next = isHeld ? Held | buffers : Held & ~buffers;
        if (next == Held)
            return;
        memory.Charge(GetSize(next) - GetSize(Held));
        Held = next;
    }

    public void End(LoopMemory memory)
    {
        Set(memory, TlsBuffers.All, isHeld: false);
        memory.Release(MemoryCost.Tls);
    }

    private static int GetSize(TlsBuffers buffers) =>
        (byte.PopCount((byte)buffers) * MemoryCost.TlsBuffer) + ((buffers & TlsBuffers.LongMessage) != 0 ? MemoryCost.TlsLongMessage : 0);
}
