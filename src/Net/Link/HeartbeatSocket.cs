using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link;

/// <summary>
/// Implements <see cref="IHeartbeatSocket"/> with sockets that receive only heartbeats and probe replies. The redundancy thread reads them
/// when it wakes to send its own heartbeat. Waking for every heartbeat of every node would cost more than all other work.
/// </summary>
internal sealed class HeartbeatSocket : IHeartbeatSocket
{
    private const uint ArpOperation = EthernetHeader.Size + 6;

    // The offset of the IPv6 next header and hop limit fields (RFC 8200 section 3). Neighbour discovery is ICMPv6 with hop limit 255, which
    // no routed packet has (RFC 4861 section 7.1.2).
    private const uint NextHeaderAndHopLimit = EthernetHeader.Size + 6;
    private const ushort NeighbourDiscovery = (NeighbourAdvert.Icmp6 << 8) | 255;

    private readonly PacketSocket _frames;
    private readonly FrameReader _heartbeats;
    private readonly FrameReader _arpReplies;
    private readonly FrameReader? _neighbourAdverts;

    /// <param name="isV6Only">True to also receive neighbour advertisements, which costs a filter run for every IPv6 packet.</param>
    /// <exception cref="LinuxException">The interface no longer exists, or CAP_NET_RAW is missing.</exception>
    public HeartbeatSocket(int interfaceIndex, bool isV6Only)
    {
        _frames = new PacketSocket(interfaceIndex);
        try
        {
            _heartbeats = new FrameReader(interfaceIndex, Heartbeat.EtherType, Heartbeat.MaxFrameLength);
            Span<byte> group = stackalloc byte[MacAddress.Size];
            Heartbeat.Group.Write(group);
            _heartbeats.JoinMulticastGroup(group);
            _arpReplies = new FrameReader(interfaceIndex, EthernetHeader.Arp, ArpFrame.FrameSize);
            _arpReplies.SetFilter(ArpOperation, ArpFrame.Reply);
            _neighbourAdverts = isV6Only ? new FrameReader(interfaceIndex, EthernetHeader.Ipv6, NeighbourAdvert.FrameSize) : null;
            _neighbourAdverts?.SetFilter(NextHeaderAndHopLimit, NeighbourDiscovery);
        }
        catch (LinuxException)
        {
            _frames.Dispose();
            _heartbeats?.Dispose();
            _arpReplies?.Dispose();
            _neighbourAdverts?.Dispose();
            throw;
        }
    }

    public void Send(ReadOnlySpan<byte> frame) => _ = _frames.Send(frame);

    public int ReceiveHeartbeat(Span<byte> frame, out long age) => _heartbeats.Receive(frame, out age);

    public int ReceiveProbeReply(Span<byte> frame, out long age) =>
        _arpReplies.Receive(frame, out age) is > 0 and var length ? length : _neighbourAdverts?.Receive(frame, out age) ?? 0;

    public void Dispose()
    {
        _frames.Dispose();
        _heartbeats.Dispose();
        _arpReplies.Dispose();
        _neighbourAdverts?.Dispose();
    }
}
