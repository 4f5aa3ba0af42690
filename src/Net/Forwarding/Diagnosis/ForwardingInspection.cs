using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// Finds the packet filter rules, bridges and routes that prevent a frontend in mode kernel from reaching its servers. Health checks cannot
/// detect these obstacles, because their packets leave through the output hook and are not forwarded.
/// </summary>
public static class ForwardingInspection
{
    // Bounds the route lookups for a very large backend.
    private const int MaxServers = 64;

    /// <summary>Inspects the calling thread's network namespace. Blocks. The packet filter is readable only with CAP_NET_ADMIN.</summary>
    /// <param name="serversOf">The servers of a backend.</param>
    /// <returns>The cause and its remedy, for each frontend of mode kernel that is blocked.</returns>
    public static ImmutableDictionary<string, string> Run(
        IEnumerable<FrontendSettings> frontends, Func<string, IEnumerable<ServerSettings>> serversOf)
    {
        var causes = ImmutableDictionary.CreateBuilder<string, string>();
        try
        {
            using var topology = new Topology();
            PacketFilter? filter = null;
            foreach (var frontend in frontends.Where(frontend => frontend.Kernel is not null))
            {
                if (frontend.Kernel!.IsDirect)
                {
                    if (FindRemoteServer(serversOf(frontend.Backend), topology) is { } cause)
                        causes[frontend.Name] = cause;
                    continue;
                }

                filter ??= new PacketFilter(FilterListing.Read());
                var paths = PathsOf(frontend, serversOf(frontend.Backend), topology).ToList();
                var found = paths.DistinctBy(path => (path.IsV4, path.Output, path.Port, string.Join(' ', path.Inputs)))
                    .Select(path => DiagnoseFilter(filter, path))
                    .Concat(paths.Select(path => DiagnoseBridge(topology, path)));
                if (found.FirstOrDefault(cause => cause is not null) is { } first)
                    causes[frontend.Name] = first;
            }
        }
        catch (Exception e) when (e is LinuxException or IOException or UnauthorizedAccessException)
        {
            // The inspection failed, for example because no file descriptor is free. The packet counters still detect a blocked frontend.
        }

        return causes.ToImmutable();
    }

    private static IEnumerable<PacketPath> PathsOf(FrontendSettings frontend, IEnumerable<ServerSettings> servers, Topology topology) =>
        from bind in frontend.Binds.Concat(frontend.Kernel!.UdpBinds).Select(bind => bind.Address).Distinct()
        from server in servers.Take(MaxServers)
        let address = GetAddress(server)
        where address is null || address.AddressFamily == bind.AddressFamily
        select topology.PathOf(bind, address, server.Port);

    /// <summary>Returns null if the server's name has not been resolved.</summary>
    private static IPAddress? GetAddress(ServerSettings server) =>
        (server as PoolServer)?.Endpoint.Address ?? (IPAddress.TryParse(server.Host, out var literal) ? literal : null);

    private static string? FindRemoteServer(IEnumerable<ServerSettings> servers, Topology topology) =>
        servers.Take(MaxServers).FirstOrDefault(server => GetAddress(server) is { } address && !topology.IsNeighbour(address)) is { } remote
            ? $"direct routing cannot use server {remote.Name}, because {GetAddress(remote)} is not another machine in a directly "
                + "connected network. Correct its address or the route to it, or use NAT."
            : null;

    private static string? DiagnoseFilter(PacketFilter filter, PacketPath path)
    {
        if (filter.FindDrop(path) is not var (table, chain))
            return null;
        var suffix = table.EndsWith(FilterListing.LegacyTable, StringComparison.Ordinal) ? "-legacy" : "";
        var remedy = chain is "FORWARD" or "INPUT" && !table.StartsWith("inet ", StringComparison.Ordinal)
            ? $"{(path.IsV4 ? "iptables" : "ip6tables")}{suffix} -I {chain} -m conntrack --ctstate DNAT -j ACCEPT"
            : $"nft insert rule {table} {chain} ct status dnat accept";
        return $"the packet filter drops its connections in chain {chain} of table {table}. Accept translated connections there: {remedy}";
    }

    private static string? DiagnoseBridge(Topology topology, PacketPath path) => topology.HairpinPortOf(path) is { } port
        ? $"bridge {path.Output} drops its connections, because clients and {path.NextHop} are both behind port {port}."
            + $" Set net.bridge.bridge-nf-call-{(path.IsV4 ? "iptables" : "ip6tables")} = 0, also on the bridge itself, or use mode tcp."
        : null;
}
