namespace HaActors.Net.Link;

/// <summary>Sends and receives heartbeats and probes on one interface. Not thread-safe.</summary>
public interface IHeartbeatSocket : IDisposable
{
    /// <summary>Sends a heartbeat or a probe. Never blocks or throws.</summary>
    void Send(ReadOnlySpan<byte> frame);

    /// <summary>Reads a queued heartbeat. Never blocks or throws.</summary>
    /// <param name="age">Microseconds since it arrived. Meaningless if the wall clock was set in between.</param>
    /// <returns>The frame length, or 0 if none is queued.</returns>
    int ReceiveHeartbeat(Span<byte> frame, out long age);

    /// <summary>
    /// Reads an ARP reply or a neighbour discovery message with any target. Such frames stay queued until they are read. Parameters and
    /// result are as for <see cref="ReceiveHeartbeat"/>.
    /// </summary>
    int ReceiveProbeReply(Span<byte> frame, out long age);
}
