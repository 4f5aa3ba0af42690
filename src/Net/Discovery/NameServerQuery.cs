using System.Net;
using DnsClient;

namespace HaActors.Net.Discovery;

/// <summary>Queries chosen name servers once, to compare them with the system's resolver. A failure yields no records.</summary>
internal static class NameServerQuery
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public static async Task<IPAddress[]> FindAddressesAsync(IReadOnlyCollection<IPEndPoint> servers, string name)
    {
        var responses = await Task.WhenAll(
            from server in servers
            from type in new[] { QueryType.A, QueryType.AAAA }
            select QueryAsync(server, type)).ConfigureAwait(false);
        return [.. responses.SelectMany(response => response?.Answers.AddressRecords() ?? [], (_, record) => record.Address).Distinct()];

        async Task<IDnsQueryResponse?> QueryAsync(IPEndPoint server, QueryType type) =>
            await TryQueryAsync(server, name, type, overTcp: false).ConfigureAwait(false)
            ?? await TryQueryAsync(server, name, type, overTcp: true).ConfigureAwait(false);
    }

    /// <param name="servers">Empty for the system's.</param>
    public static async Task<bool> HasSrvRecordsAsync(IReadOnlyCollection<IPEndPoint> servers, string name, bool overTcp)
    {
        var chosen = servers.Count > 0
            ? servers.Select(server => new NameServer(server))
            : NameServer.ResolveNameServers(fallbackToGooglePublicDns: false);
        var responses = await Task.WhenAll(chosen.Select(each => TryQueryAsync(each, name, QueryType.SRV, overTcp))).ConfigureAwait(false);
        return responses.Any(response => response?.Answers.SrvRecords().Any() == true);
    }

    private static async Task<IDnsQueryResponse?> TryQueryAsync(NameServer server, string name, QueryType type, bool overTcp)
    {
        var client = new LookupClient(new LookupClientOptions(server) { UseTcpOnly = overTcp, Timeout = Timeout, Retries = 0 });
        try
        {
            return await client.QueryAsync(name, type).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DnsResponseException or OperationCanceledException or ArgumentException)
        {
            return null;
        }
    }
}
