using HaActors.Proxy.Core;

namespace HaActors.Proxy.Delivery;

/// <summary>The arguments of the client's commands that each server gets.</summary>
internal sealed class Envelope(LoopMemory memory)
{
    /// <summary>That of LHLO; empty before it.</summary>
    public ByteBuffer Hello { get; } = new(memory);

    /// <summary>That of MAIL.</summary>
    public ByteBuffer Sender { get; } = new(memory);
}
