using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Native;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>
/// Finds the TCP connections to this machine whose destination Linux translates, such as those to a frontend of mode kernel, to a
/// container's published port or to a redirected port. No socket has their original address and port, but they must survive a planned VIP
/// move too.
/// </summary>
internal static class ForwardedFlows
{
    private const string TrackedCount = "net/netfilter/nf_conntrack_count";

    /// <summary>Whether conntrack has any entries.</summary>
    public static bool AreAnyTracked() => SystemSettings.Exists(TrackedCount) && SystemSettings.Read(TrackedCount) > 0;

    /// <summary>Adds the number of forwarded connections to the count of each local address.</summary>
    public static void CountInto(Dictionary<WireAddress, int> counts) =>
        Visit((in TrackedConnection connection) => counts[connection.Destination] = counts.GetValueOrDefault(connection.Destination) + 1);

    /// <summary>Appends the forwarded connections whose destination is the given local address.</summary>
    public static void AddTo(List<TcpFlow> flows, IPAddress local)
    {
        var to = WireAddress.From(local);
        Visit((in TrackedConnection connection) =>
        {
            if (connection.Destination != to)
                return;
            var client = connection.Client.ToIPAddress();
            flows.Add(new TcpFlow(connection.Family, client, connection.ClientPort, local, connection.DestinationPort, connection.Id)
            {
                IsTranslated = true,
            });
        });
    }

    /// <summary>Deletes the entries of the connections to these addresses whose servers see the client's own address.</summary>
    public static void Delete(HashSet<IPAddress> destinations, Func<IPAddress, bool> isServer)
    {
        if (destinations.Count == 0)
            return;

        var found = new List<(byte, byte[])>();
        VisitAll((in TrackedConnection connection) =>
        {
            if (connection.KeepsSource && destinations.Contains(connection.Destination.ToIPAddress())
                && isServer(connection.Server.ToIPAddress()))
            {
                found.Add((connection.Family, connection.Id));
            }
        });
        if (found.Count > 0)
            TrackedConnections.DeleteEntries(found);
    }

    /// <summary>Visits the open forwarded connections, including replicated ones.</summary>
    public static void VisitAll(TrackedConnections.Visitor visitor)
    {
        // Skip the query if no connections are tracked, because it would load the conntrack modules on a machine that does not use them.
        if (!AreAnyTracked())
            return;
        try
        {
            TrackedConnections.Visit(
                (in TrackedConnection connection) =>
                {
                    if (connection is { IsOpen: true, IsTranslated: true })
                        visitor(connection);
                },
                preferTranslated: true);
        }
        catch (LinuxException e) when (e.Errno == Errno.Invalid)
        {
            // The kernel lacks nf_conntrack_netlink. A planned move still preserves the connections that have a local socket.
        }
    }

    /// <summary>A replicated connection moves with its VIP, so the previous owner neither waits for it nor aborts it.</summary>
    private static void Visit(TrackedConnections.Visitor visitor) => VisitAll((in TrackedConnection connection) =>
    {
        if (!connection.FollowsDestination)
            visitor(connection);
    });
}
