using System.Buffers.Binary;

namespace HaActors.Net.Wire;

/// <summary>What a <see cref="GatewayProbe"/> is for.</summary>
public enum GatewayProbeKind : byte
{
    /// <summary>Addressed to a VIP. It arrives at the node in the gateway's neighbour table.</summary>
    Request = 1,

    /// <summary>Addressed to the sender of a request, by another node that owns the VIP too.</summary>
    Reply = 2,

    /// <summary>Sent from the VIP to the sender itself. It shows that the gateway routes packets back to their network.</summary>
    Echo = 3,
}

/// <summary>
/// A UDP datagram in a frame to the gateway, although its destination is on the same network. It uses the port of BFD echo packets
/// (RFC 5881), which take the same path. Reading and writing do not allocate.
/// </summary>
public readonly record struct GatewayProbe(GatewayProbeKind Kind, WireAddress Vip, WireAddress Source, WireAddress Destination)
{
    public const ushort Port = 3785;
    public const int MaxFrameSize = EthernetHeader.Size + Ipv6Header.Size + DatagramSize;

    private const byte Udp = 17;
    private const byte Ttl = 64;
    private const uint Magic = 0x4841_4750;     // "HAGP"
    private const int UdpHeaderSize = 8;
    private const int KindOffset = UdpHeaderSize + sizeof(uint);
    private const int VipOffset = KindOffset + 4;
    private const int OriginOffset = VipOffset + WireAddress.V6Size;
    private const int DatagramSize = OriginOffset + WireAddress.V6Size;

    /// <summary>The sender's own address, which a gateway's NAT leaves unchanged.</summary>
    public WireAddress Origin { get; init; } = Source;

    /// <summary>Reads a frame; false if it is not a probe, or is a copy that a node has relayed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, out GatewayProbe probe)
    {
        probe = default;
        if (!EthernetHeader.TryRead(frame, out var ethernet))
            return false;

        var packet = frame[EthernetHeader.Size..];
        if (ethernet.EtherType == EthernetHeader.Ipv4 && Ipv4Header.TryRead(packet, out var v4) == DropReason.None)
            return v4 is { Protocol: Udp, TimeToLive: <= Ttl } && TryRead(packet[v4.HeaderLength..], v4.Source, v4.Destination, out probe);
        return ethernet.EtherType == EthernetHeader.Ipv6 && Ipv6Header.TryRead(packet, out var v6) == DropReason.None
            && v6 is { NextHeader: Udp, HopLimit: <= Ttl } && TryRead(packet[Ipv6Header.Size..], v6.Source, v6.Destination, out probe);
    }

    /// <returns>The length of the frame.</returns>
    public int Write(Span<byte> frame, MacAddress own, MacAddress gateway)
    {
        new EthernetHeader(gateway, own, Source.IsV4 ? EthernetHeader.Ipv4 : EthernetHeader.Ipv6).Write(frame);
        var packet = frame[EthernetHeader.Size..];
        if (Source.IsV4)
            Ipv4Header.Write(packet, DatagramSize, 0, Ttl, Udp, Source.V4, Destination.V4);
        else
            Ipv6Header.Write(packet, DatagramSize, 0, Ttl, Udp, Source, Destination);

        var start = EthernetHeader.Size + (Source.IsV4 ? Ipv4Header.Size : Ipv6Header.Size);
        var datagram = frame.Slice(start, DatagramSize);
        datagram.Clear();
        BinaryPrimitives.WriteUInt16BigEndian(datagram, Port);
        BinaryPrimitives.WriteUInt16BigEndian(datagram[2..], Port);
        BinaryPrimitives.WriteUInt16BigEndian(datagram[4..], DatagramSize);
        BinaryPrimitives.WriteUInt32BigEndian(datagram[UdpHeaderSize..], Magic);
        datagram[KindOffset] = (byte)Kind;
        Vip.Write(datagram[VipOffset..]);
        Origin.Write(datagram[OriginOffset..]);
        var sum = InternetChecksum.Finish(
            InternetChecksum.Add(datagram, InternetChecksum.AddPseudoHeader(Source, Destination, Udp, DatagramSize)));
        BinaryPrimitives.WriteUInt16BigEndian(datagram[6..], sum == 0 ? ushort.MaxValue : sum);
        return start + DatagramSize;
    }

    private static bool TryRead(ReadOnlySpan<byte> datagram, WireAddress source, WireAddress destination, out GatewayProbe probe)
    {
        probe = default;
        if (datagram.Length < OriginOffset || BinaryPrimitives.ReadUInt16BigEndian(datagram[2..]) != Port
            || BinaryPrimitives.ReadUInt32BigEndian(datagram[UdpHeaderSize..]) != Magic)
        {
            return false;
        }

        var vip = WireAddress.Read(datagram.Slice(VipOffset, destination.Size));
        probe = new GatewayProbe((GatewayProbeKind)datagram[KindOffset], vip, source, destination);
        if (datagram.Length >= DatagramSize)
            probe = probe with { Origin = WireAddress.Read(datagram.Slice(OriginOffset, destination.Size)) };
        return true;
    }
}
