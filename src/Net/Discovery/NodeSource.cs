using System.Net;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>
/// Lists one server for each member. It is named after its address, because a seed has no name until it has been seen. No server has a
/// loopback address, because Postfix, Redis and PostgreSQL trust the clients that come from there.
/// </summary>
/// <param name="findMachineAddress">Replaces the address of a node that runs on loopback, as a single node without VIPs does.</param>
internal sealed class NodeSource(
    int port, NodeSettings self, Func<IEnumerable<(string Name, string Endpoint)>> members, Func<IPAddress?> findMachineAddress)
    : ServerSource
{
    protected override Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        // A failed lookup would keep the previous list.
        if ((IPAddress.IsLoopback(self.Address) ? findMachineAddress() : self.Address) is not { } own)
            return Task.FromResult(new LookupResult([], "found no server: this machine has only loopback addresses"));

        var servers = members().Where(member => !IPAddress.IsLoopback(IPEndPoint.Parse(member.Endpoint).Address)).Select(ToServer)
            .Prepend(ServerEntry.FromAddress($"{own}", port) with { Node = self.Name });
        return Task.FromResult(new LookupResult([.. servers.DistinctBy(x => x.Name).OrderBy(x => x.Name, StringComparer.Ordinal)]));
    }

    private ServerEntry ToServer((string Name, string Endpoint) member)
    {
        var server = ServerEntry.FromAddress($"{IPEndPoint.Parse(member.Endpoint).Address}", port);
        var earlierName = Known.FirstOrDefault(known => known.Host == server.Host)?.Node;
        return server with { Node = member.Name == member.Endpoint ? earlierName ?? member.Name : member.Name };
    }
}
