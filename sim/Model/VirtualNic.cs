using HaActors.Net.Link;
using HaActors.Net.Wire;

namespace HaActors.Sim.Model;

/// <summary>The capture and the heartbeat socket of one process.</summary>
internal sealed class VirtualNic(Machine machine) : ILinkPort, IHeartbeatSocket
{
    /// <summary>Roughly the number of small frames that fit into a default socket buffer.</summary>
    public const int QueueLength = 256;

    private readonly Queue<(byte[] Frame, TimeSpan At)> _heartbeats = new();
    private readonly Queue<(byte[] Frame, TimeSpan At)> _probeReplies = new();
    private FrameHandler? _captured;

    public long Lost => 0;

    public void Receive(byte[] frame)
    {
        if (EthernetHeader.TryRead(frame, out var header) && header.EtherType == Heartbeat.EtherType)
        {
            Enqueue(_heartbeats, frame);
            return;
        }

        if (ArpFrame.TryRead(frame, out var arp) && arp.Operation == ArpFrame.Reply)
            Enqueue(_probeReplies, frame);
        _captured?.Invoke(frame);
    }

    public void Start(FrameHandler received, Action stopped) => _captured = received;

    public bool Send(ReadOnlySpan<byte> frame)
    {
        machine.Site.Lan.Send(machine, frame);
        return true;
    }

    public bool SendPacket(ReadOnlySpan<byte> packet, WireAddress destination) =>
        throw new NotSupportedException("Unicast adverts are not simulated.");

    public int ReceiveHeartbeat(Span<byte> frame, out long age) => Dequeue(_heartbeats, frame, out age);

    public int ReceiveProbeReply(Span<byte> frame, out long age) => Dequeue(_probeReplies, frame, out age);

    public void Dispose() => _captured = null;

    void IHeartbeatSocket.Send(ReadOnlySpan<byte> frame) => Send(frame);

    private void Enqueue(Queue<(byte[], TimeSpan)> queue, byte[] frame)
    {
        if (queue.Count < QueueLength)
            queue.Enqueue((frame, machine.Site.Now));
    }

    private int Dequeue(Queue<(byte[] Frame, TimeSpan At)> queue, Span<byte> frame, out long age)
    {
        age = 0;
        if (!queue.TryDequeue(out var next))
            return 0;

        age = (machine.Site.Now - next.At).Ticks / TimeSpan.TicksPerMicrosecond;
        next.Frame.CopyTo(frame);
        return next.Frame.Length;
    }
}
