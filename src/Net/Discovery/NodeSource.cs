using System.Net;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>Lists one server for each member. It is named after its address, because a seed has no name until it has been seen.</summary>
internal sealed class NodeSource(int port, NodeSettings self, Func<IEnumerable<(string Name, string Endpoint)>> members) : ServerSource
{
    protected override Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var servers = members().Select(ToServer).Prepend(ServerEntry.FromAddress($"{self.Address}", port) with { Node = self.Name });
        return Task.FromResult(new LookupResult([.. servers.DistinctBy(x => x.Name).OrderBy(x => x.Name, StringComparer.Ordinal)]));
    }

    private ServerEntry ToServer((string Name, string Endpoint) member)
    {
        var server = ServerEntry.FromAddress($"{IPEndPoint.Parse(member.Endpoint).Address}", port);
        var earlierName = Known.FirstOrDefault(known => known.Host == server.Host)?.Node;
        return server with { Node = member.Name == member.Endpoint ? earlierName ?? member.Name : member.Name };
    }
}
