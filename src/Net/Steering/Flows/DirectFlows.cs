using System.Buffers.Binary;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>A TCP connection that this node forwards by direct routing.</summary>
internal readonly record struct DirectFlow(WireAddress Client, int ClientPort, WireAddress Local, int LocalPort);

/// <summary>
/// Reads the connections of direct routing from their nftables sets. They have neither a socket nor a conntrack entry, because the node
/// sees only the client's packets.
/// </summary>
internal static class DirectFlows
{
    /// <summary>The name of the tables, one in each of <see cref="Families"/>.</summary>
    public const string Table = "haactors_direct";

    /// <summary>The prefix of the sets of open connections.</summary>
    public const string OpenPrefix = "open_";

    private const int PortSize = 4;

    public static IReadOnlyList<string> Families { get; } = ["ip", "ip6"];

    /// <summary>Visits the open connections of the calling thread's network namespace.</summary>
    public static void VisitOpen(Action<DirectFlow> visit)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        var objects = new NftObjects(socket);
        try
        {
            foreach (var family in Families.Where(family => objects.HasTable(family, Table)))
            {
                foreach (var set in objects.ListSets(family, Table).Where(set => set.StartsWith(OpenPrefix, StringComparison.Ordinal)))
                    Visit(objects, family, set, visit);
            }
        }
        catch (LinuxException e) when (e.Errno is Errno.NoEntry or Errno.Invalid or Errno.NotPermitted)
        {
            // The table has just been removed, or nftables is not available.
        }
    }

    /// <summary>Visits the connections in one set, which may have been removed.</summary>
    /// <exception cref="LinuxException">The set cannot be read.</exception>
    public static void Visit(NftObjects objects, string family, string set, Action<DirectFlow> visit)
    {
        try
        {
            objects.VisitKeys(family, Table, set, key =>
            {
                var (half, size) = (key.Length / 2, (key.Length / 2) - PortSize);
                visit(new DirectFlow(
                    WireAddress.Read(key[..size]),
                    BinaryPrimitives.ReadUInt16BigEndian(key[size..]),
                    WireAddress.Read(key.Slice(half, size)),
                    BinaryPrimitives.ReadUInt16BigEndian(key[(half + size)..])));
            });
        }
        catch (LinuxException e) when (e.Errno == Errno.NoEntry)
        {
            // A set that no longer exists has no connections.
        }
    }
}
