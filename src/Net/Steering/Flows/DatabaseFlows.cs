using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>Finds the VIPs to which this host has connections on their <see cref="DatabasePorts"/>.</summary>
internal static class DatabaseFlows
{
    /// <inheritdoc cref="IHandoverNetwork.FindDatabaseVipsAsync"/>
    public static ImmutableHashSet<string> FindVips(IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener)
    {
        var byAddress = (from each in vips
                         from prefix in each.Vip.RelayedAddresses()
                         select (Address: WireAddress.From(prefix.Address), each.Vip.Name, each.Ports)).ToLookup(each => each.Address);
        var hasListener = false;
        if (needsListener)
            TcpSockets.VisitListeners(OnListener);
        if (needsListener && !hasListener)
            return [];

        var found = ImmutableHashSet.CreateBuilder<string>();
        TcpSockets.VisitEstablished((_, _, local, port) => Add(local, port));
        ForwardedFlows.VisitAll((in TrackedConnection connection) => Add(connection.Destination, connection.DestinationPort));
        return found.ToImmutable();

        void OnListener(WireAddress? address, int port) => hasListener |= address is { } bound
            ? byAddress[bound].Any(each => each.Ports.Contains(port))
            : vips.Any(each => each.Ports.Contains(port));

        void Add(WireAddress local, int port)
        {
            foreach (var each in byAddress[local])
            {
                if (each.Ports.Contains(port))
                    found.Add(each.Name);
            }
        }
    }
}
