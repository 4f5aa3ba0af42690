using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// Tests whether peers return segments. A probe looks like the copy of a client's segment, and <see cref="RelayScript"/> records the peers
/// that return one. Used by one thread.
/// </summary>
internal sealed class RelayProbes(Nft nft) : IDisposable
{
    /// <summary>How long a returned probe counts. Longer than the interval between probes.</summary>
    public const string Validity = "7s";

    // Packet loss must not look like a filter.
    private const int Copies = 3;

    private const int TcpHeaderSize = 20;
    private const ushort DiscardPort = 9;
    private const byte Ack = 0x10;

    // The dummy address of RFC 7600 and the discard prefix of RFC 6666, which no client has.
    private static readonly IPAddress SourceV4 = IPAddress.Parse("192.0.0.8");
    private static readonly IPAddress SourceV6 = IPAddress.Parse("100::1");

    // Closing a packet socket takes tens of milliseconds, so they stay open.
    private readonly Dictionary<int, PacketSocket> _sockets = [];

    public static string SetName(int link) => $"proven_{link}";

    public static IPAddress SourceFor(bool isV4) => isV4 ? SourceV4 : SourceV6;

    /// <summary>Reads the results of earlier probes, and sends new ones.</summary>
    /// <param name="links">As in the active rules.</param>
    /// <returns>Whether each probed peer has returned a probe recently.</returns>
    public ImmutableDictionary<RelayPath, bool> Run(ImmutableArray<RelayLink> links, IReadOnlyDictionary<string, InterfaceInfo> interfaces)
    {
        var results = ImmutableDictionary.CreateBuilder<RelayPath, bool>();
        foreach (var (number, link) in links.Index().Where(link => link.Item.Peers.Any(peer => peer.IsProbed)))
        {
            try
            {
                foreach (var (mac, hasReturned) in Run(number, link, interfaces[link.Interface]))
                    results[new RelayPath(link.Interface, mac)] = hasReturned;
            }
            catch (LinuxException)
            {
                // The interface or the rules have just been removed, which says nothing about the peers.
            }
        }

        return results.ToImmutable();
    }

    public void Dispose()
    {
        foreach (var socket in _sockets.Values)
            socket.Dispose();
    }

    private List<(MacAddress Peer, bool HasReturned)> Run(int number, RelayLink link, InterfaceInfo info)
    {
        // A peer that has not loaded the same configuration yet knows the first or the last VIP; see RelayEndpoint.
        var targets = new[] { link.Vips[0], link.Vips[^1] }.SelectMany(vip => vip.RelayedAddresses().Take(1))
            .Select(prefix => prefix.Address).Distinct().ToArray();
        var proven = new HashSet<MacAddress>();
        foreach (var family in targets.Select(target => target.AddressFamily == AddressFamily.InterNetwork ? "ip" : "ip6").Distinct())
            nft.Objects.VisitKeys(family, RelayTables.Name, SetName(number), key => proven.Add(MacAddress.Read(key)));

        if (!_sockets.TryGetValue(info.Index, out var socket))
            _sockets[info.Index] = socket = new PacketSocket(info.Index);
        var results = new List<(MacAddress, bool)>();
        foreach (var peer in link.Peers.Where(peer => peer.IsProbed))
        {
            var isSent = false;
            foreach (var frame in targets.SelectMany(target => Enumerable.Repeat(BuildFrame(info.Mac, peer.Mac, target), Copies)))
                isSent |= socket.Send(frame);
            if (isSent)
                results.Add((peer.Mac, proven.Contains(peer.Mac)));
        }

        return results;
    }

    private static byte[] BuildFrame(MacAddress own, MacAddress peer, IPAddress target)
    {
        var destination = WireAddress.From(target);
        var source = WireAddress.From(SourceFor(destination.IsV4));
        var frame = new byte[EthernetHeader.Size + (destination.IsV4 ? Ipv4Header.Size : Ipv6Header.Size) + TcpHeaderSize];
        new EthernetHeader(peer, own, destination.IsV4 ? EthernetHeader.Ipv4 : EthernetHeader.Ipv6).Write(frame);
        var packet = frame.AsSpan(EthernetHeader.Size);
        if (destination.IsV4)
            Ipv4Header.Write(packet, TcpHeaderSize, 0, RelayTags.QueryTtl, TrackedConnection.Tcp, source.V4, destination.V4);
        else
            Ipv6Header.Write(packet, TcpHeaderSize, 0, RelayTags.QueryTtl, TrackedConnection.Tcp, source, destination);

        var tcp = packet[^TcpHeaderSize..];
        BinaryPrimitives.WriteUInt16BigEndian(tcp, DiscardPort);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[2..], DiscardPort);
        tcp[12] = (TcpHeaderSize / 4) << 4;
        tcp[13] = Ack;
        var sum = InternetChecksum.AddPseudoHeader(source, destination, TrackedConnection.Tcp, TcpHeaderSize);
        BinaryPrimitives.WriteUInt16BigEndian(tcp[16..], InternetChecksum.Finish(InternetChecksum.Add(tcp, sum)));
        return frame;
    }
}
