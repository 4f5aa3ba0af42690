using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Native;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// The web clients whose resets <see cref="SilenceRules"/> has suppressed. Their retransmissions back off, so without a tickle they would
/// wait up to twice the grace time.
/// </summary>
internal static class WaitingClients
{
    /// <summary>Longer than the longest interval between retransmissions (Linux TCP_RTO_MAX).</summary>
    public const string Timeout = "130s";

    // Bounds the time for which a flood of forged segments can occupy the thread.
    private const int MaxTickles = 65_536;

    // Each field of a key is padded to whole registers of nftables.
    private const int PortSize = 4;

    public static string SetName(int link) => $"waiting_{link}";

    /// <summary>Reads the clients whose wait ends with the next rules. Call it before those replace the active ones.</summary>
    public static List<TcpTickle> Read(Nft nft, ImmutableArray<RelayLink> active, ImmutableArray<RelayLink> next)
    {
        var clients = new List<TcpTickle>();
        foreach (var (number, link) in active.Index().Where(link => link.Item.HoldsWebClients))
        {
            if (!next.Any(each => each.Interface == link.Interface && HasGivenUp(each)))
                continue;
            foreach (var family in link.Vips.SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address.AddressFamily).Distinct())
                Read(nft, family == AddressFamily.InterNetwork ? "ip" : "ip6", SetName(number), clients);
        }

        return clients;
    }

    /// <summary>A client that gets no tickle learns of the loss at its next retransmission.</summary>
    public static void Tickle(List<TcpTickle> clients)
    {
        try
        {
            TcpTickle.Send(clients);
        }
        catch (SocketException)
        {
            // No descriptor is free, or the packet filter rejects the segments.
        }
    }

    private static bool HasGivenUp(RelayLink link) => !link.HoldsWebClients && link.Present.Count() < link.Peers.Length;

    private static void Read(Nft nft, string family, string set, List<TcpTickle> clients)
    {
        try
        {
            nft.Objects.VisitKeys(family, RelayTables.Name, set, key =>
            {
                var client = key[..(key.Length / 2)];
                var vip = key[client.Length..];
                if (clients.Count < MaxTickles)
                    clients.Add(new TcpTickle(AddressOf(client), PortOf(client), AddressOf(vip), PortOf(vip)));
            });
        }
        catch (LinuxException)
        {
            // The set exists only if an HTTP frontend listens in this address family.
        }
    }

    private static WireAddress AddressOf(ReadOnlySpan<byte> endpoint) => WireAddress.Read(endpoint[..^PortSize]);

    private static int PortOf(ReadOnlySpan<byte> endpoint) => BinaryPrimitives.ReadUInt16BigEndian(endpoint[^PortSize..]);
}
