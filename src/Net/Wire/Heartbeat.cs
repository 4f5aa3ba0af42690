using System.Buffers.Binary;

namespace HaActors.Net.Wire;

/// <summary>
/// The heartbeat that each node sends on its segment about forty times a second. It is an Ethernet frame of type 0x88b5 (IEEE 802, "Local
/// Experimental EtherTypes"), sent to a locally administered group address or to the only peer. Routers, VRRP and CARP peers and other
/// hosts therefore never see an unknown packet in one of their protocols, and their NICs drop it. No packet filter blocks it, and switches
/// learn only the sender's own MAC address from it. Reading and writing do not allocate.
/// </summary>
public readonly ref struct Heartbeat
{
    /// <summary>IEEE 802 Local Experimental EtherType 1 (linux/if_ether.h ETH_P_802_EX1).</summary>
    public const ushort EtherType = 0x88b5;

    /// <summary>The maximum number of addresses in a heartbeat. If a node has more, the rest are omitted.</summary>
    public const int MaxAddresses = 16;

    /// <summary>The maximum length of a heartbeat frame, in bytes.</summary>
    public const int MaxFrameLength = EthernetHeader.Size + HeaderSize + MaxAddresses * WireAddress.V6Size;

    /// <summary>The maximum number of entries after the addresses.</summary>
    public const int MaxEntries = MaxAddresses * WireAddress.V6Size / EntrySize;

    private const ushort Magic = 0x4841;        // "HA", because other software may use the same EtherType
    private const byte Version = 1;
    private const int HeaderSize = 26;
    private const int EntrySize = sizeof(ulong);

    // The first bytes of an entry that is not an incarnation.
    private const ulong TraitMarker = 0x4841_5400_0000_0000, TraitMask = 0xffff_ff00_0000_0000;
    private const ulong HeardMarker = 0x4848_0000_0000_0000, HeardMask = 0xffff_0000_0000_0000;
    private const ulong OfferMarker = 0x4841_4f00_0000_0000, OfferMask = 0xffff_ff00_0000_0000;

    /// <summary>The locally administered group address on which all nodes listen.</summary>
    public static readonly MacAddress Group = new(0x0348_4142_4541);

    /// <summary>Identifies the sender's cluster.</summary>
    public ulong Cluster { get; private init; }

    /// <summary>Changes each time the sender starts.</summary>
    public ulong Incarnation { get; private init; }

    /// <summary>The heartbeat counter. It increases by one per heartbeat sent, so a paused host continues with the next number.</summary>
    public uint Sequence { get; private init; }

    /// <summary>A counter that the sender increments to request an advert from every Master.</summary>
    public byte AdvertRequestId { get; private init; }

    /// <summary>The sender's own addresses on the segment in network order, IPv4 first; a view of the frame.</summary>
    private ReadOnlySpan<byte> Addresses { get; init; }

    /// <summary>The bytes after the addresses: entries of eight bytes, then any Ethernet padding.</summary>
    private ReadOnlySpan<byte> Entries { get; init; }

    private int CountV4 { get; init; }

    /// <summary>How many addresses it carries.</summary>
    public int Count => CountV4 + (Addresses.Length - CountV4 * WireAddress.V4Size) / WireAddress.V6Size;

    /// <summary>One of the sender's addresses.</summary>
    public WireAddress this[int index] => WireAddress.Read(index < CountV4
        ? Addresses.Slice(index * WireAddress.V4Size, WireAddress.V4Size)
        : Addresses.Slice(CountV4 * WireAddress.V4Size + (index - CountV4) * WireAddress.V6Size, WireAddress.V6Size));

    /// <summary>Writes a complete frame. Only the fields set by <see cref="Update"/> change between heartbeats.</summary>
    /// <returns>Length of the frame.</returns>
    public static int Write(Span<byte> frame, MacAddress source, ulong cluster, ulong incarnation, ReadOnlySpan<WireAddress> addresses)
    {
        new EthernetHeader(Group, source, EtherType).Write(frame);
        var heartbeat = frame[EthernetHeader.Size..];
        BinaryPrimitives.WriteUInt16BigEndian(heartbeat, Magic);
        heartbeat[2] = Version;
        BinaryPrimitives.WriteUInt64BigEndian(heartbeat[4..], cluster);
        BinaryPrimitives.WriteUInt64BigEndian(heartbeat[12..], incarnation);
        var length = HeaderSize;
        (heartbeat[24], heartbeat[25]) = (0, 0);
        foreach (var isV4 in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (var address in addresses)
            {
                if (address.IsNone || address.IsV4 != isV4 || heartbeat[24] + heartbeat[25] == MaxAddresses)
                    continue;
                length += address.Write(heartbeat[length..]);
                heartbeat[isV4 ? 24 : 25]++;
            }
        }

        Update(frame, 0, 0, Group);
        return EthernetHeader.Size + length;
    }

    /// <summary>Updates a written frame for the next heartbeat.</summary>
    /// <param name="receiver"><see cref="Group"/>, or one node.</param>
    public static void Update(Span<byte> frame, uint sequence, byte advertRequestId, MacAddress receiver)
    {
        receiver.Write(frame);
        BinaryPrimitives.WriteUInt32BigEndian(frame[(EthernetHeader.Size + 20)..], sequence);
        frame[EthernetHeader.Size + 3] = advertRequestId;
    }

    /// <summary>
    /// Appends the incarnation (the per-start ID) of a peer whose heartbeats no longer reach the sender, if the frame has room. Earlier
    /// releases ignore the entries as padding.
    /// </summary>
    /// <returns>The new length of the frame.</returns>
    public static int AppendSilentPeer(Span<byte> frame, int length, ulong incarnation) => Append(frame, length, incarnation);

    /// <summary>Appends a peer whose heartbeats reach the sender, if the frame has room. It must follow the traits.</summary>
    /// <returns>The new length of the frame.</returns>
    public static int AppendHeardPeer(Span<byte> frame, int length, MacAddress peer) => Append(frame, length, HeardMarker | peer.Value);

    /// <summary>Appends the hashes that distinguish clusters with the same name, if the frame has room for all of them.</summary>
    /// <returns>The new length of the frame.</returns>
    public static int AppendTraits(Span<byte> frame, int length, ReadOnlySpan<ulong> traits)
    {
        if (length + ((traits.Length + 1) * EntrySize) > MaxFrameLength)
            return length;

        // The marker alone separates the incarnations, which are random, from the entries that follow.
        length = Append(frame, length, TraitMarker);
        foreach (var trait in traits)
            length = Append(frame, length, TraitMarker | (trait & ~TraitMask));
        return length;
    }

    /// <summary>
    /// Appends the VIPs that the sender could serve, as far as the frame has room. Each entry has an index and 32 bits of the set. They
    /// must follow the traits.
    /// </summary>
    /// <returns>The new length of the frame.</returns>
    public static int AppendOffers(Span<byte> frame, int length, in RouterIdSet offers)
    {
        for (var index = 0; index < RouterIdSet.Words; index++)
        {
            if (offers.GetWord(index) is not 0 and var word)
                length = Append(frame, length, OfferMarker | ((ulong)index << 32) | word);
        }

        return length;
    }

    /// <summary>The VIPs that the sender could serve.</summary>
    public RouterIdSet ReadOffers()
    {
        var offers = default(RouterIdSet);
        for (var rest = FindMarkedEntries(); rest.Length >= EntrySize; rest = rest[EntrySize..])
        {
            if ((BinaryPrimitives.ReadUInt64BigEndian(rest) & OfferMask) == OfferMarker)
                offers = offers.AddWord(rest[3], BinaryPrimitives.ReadUInt32BigEndian(rest[4..]));
        }

        return offers;
    }

    /// <summary>True if both the sender and the receiver have traits, and none in common.</summary>
    public bool HasOnlyOtherTraits(ReadOnlySpan<ulong> own)
    {
        var hasTraits = false;
        for (var rest = FindMarkedEntries(); rest.Length >= EntrySize; rest = rest[EntrySize..])
        {
            var entry = BinaryPrimitives.ReadUInt64BigEndian(rest);
            hasTraits |= (entry & TraitMask) == TraitMarker;
            foreach (var trait in own)
            {
                if (entry == (TraitMarker | (trait & ~TraitMask)))
                    return false;
            }
        }

        return hasTraits && !own.IsEmpty;
    }

    /// <summary>Copies the peers that the sender hears into a buffer of <see cref="MaxEntries"/>, and returns their number.</summary>
    public int ReadHeardPeers(Span<MacAddress> peers, MacAddress except)
    {
        var count = 0;
        for (var rest = FindMarkedEntries(); rest.Length >= EntrySize && count < peers.Length; rest = rest[EntrySize..])
        {
            var entry = BinaryPrimitives.ReadUInt64BigEndian(rest);
            if ((entry & HeardMask) == HeardMarker && (entry & ~HeardMask) != except.Value)
                peers[count++] = new MacAddress(entry & ~HeardMask);
        }

        return count;
    }

    /// <summary>Whether the sender reports that it no longer receives the heartbeats of the node with the given incarnation.</summary>
    public bool ReportsSilent(ulong incarnation) => HasEntry(incarnation);

    /// <summary>Whether the sender reports that it receives the heartbeats of a peer.</summary>
    public bool ReportsHeard(MacAddress peer) => HasEntry(HeardMarker | peer.Value);

    /// <summary>Reads a frame; false if it is not a heartbeat.</summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, out Heartbeat heartbeat)
    {
        heartbeat = default;
        if (!EthernetHeader.TryRead(frame, out var ethernet) || ethernet.EtherType != EtherType)
            return false;
        var data = frame[EthernetHeader.Size..];
        if (data.Length < HeaderSize || BinaryPrimitives.ReadUInt16BigEndian(data) != Magic || data[2] != Version)
            return false;
        var addresses = data[24] * WireAddress.V4Size + data[25] * WireAddress.V6Size;
        if (data[24] + data[25] > MaxAddresses || data.Length < HeaderSize + addresses)
            return false;
        heartbeat = new Heartbeat
        {
            Cluster = BinaryPrimitives.ReadUInt64BigEndian(data[4..]),
            Incarnation = BinaryPrimitives.ReadUInt64BigEndian(data[12..]),
            Sequence = BinaryPrimitives.ReadUInt32BigEndian(data[20..]),
            AdvertRequestId = data[3],
            CountV4 = data[24],
            Addresses = data.Slice(HeaderSize, addresses),
            Entries = data[(HeaderSize + addresses)..],
        };
        return true;
    }

    private bool HasEntry(ulong entry)
    {
        for (var rest = Entries; rest.Length >= EntrySize; rest = rest[EntrySize..])
        {
            if (BinaryPrimitives.ReadUInt64BigEndian(rest) == entry)
                return true;
        }

        return false;
    }

    private static int Append(Span<byte> frame, int length, ulong entry) =>
        BinaryPrimitives.TryWriteUInt64BigEndian(frame[length..MaxFrameLength], entry) ? length + EntrySize : length;

    private ReadOnlySpan<byte> FindMarkedEntries()
    {
        for (var rest = Entries; rest.Length >= EntrySize; rest = rest[EntrySize..])
        {
            if (BinaryPrimitives.ReadUInt64BigEndian(rest) == TraitMarker)
                return rest[EntrySize..];
        }

        return [];
    }
}
