using System.Net;
using DnsClient;
using DnsClient.Protocol;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>
/// Reads DNS SRV records (RFC 2782). Each address of a target is a server. Queries use TCP, because Consul shortens UDP responses without
/// setting the truncation flag.
/// </summary>
internal sealed class SrvSource(SrvDiscovery settings) : ServerSource
{
    private const int MaxTtlSeconds = 300;

    private LookupClient? _client;

    protected override async Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var response = await QueryAsync(settings.Target, QueryType.SRV, cancel).ConfigureAwait(false);
        // The target "." means that the service is not available.
        var records = response.Answers.SrvRecords().Where(record => record.Target.Value != "." && record.Port > 0).ToList();
        if (records.Count == 0)
            return new LookupResult([]);

        var additional = response.Additionals.AddressRecords().ToLookup(each => each.DomainName.Value, StringComparer.OrdinalIgnoreCase);
        var (firstPriority, maxWeight) = (records.Min(record => record.Priority), records.Max(record => record.Weight));
        var (servers, error, ttl) = (new List<ServerEntry>(), "", Math.Min(MaxTtlSeconds, records.Min(each => each.InitialTimeToLive)));
        foreach (var target in records.GroupBy(record => record.Target.Value))
        {
            var addresses = await ResolveAsync(target.Key, [.. additional[target.Key]], cancel).ConfigureAwait(false);
            if (addresses.Count == 0)
                error = $"skipped {target.Key}, which has no address";
            ttl = addresses.Select(address => address.InitialTimeToLive).Append(ttl).Min();
            servers.AddRange(
                from record in target
                from address in addresses
                select ServerEntry.FromAddress(address.Address.ToString(), record.Port) with
                {
                    Weight = ScaleWeight(record.Weight, maxWeight),
                    Backup = record.Priority > firstPriority,
                });
        }

        // Name servers rotate their records, but the order must be stable and the same on all nodes.
        var ordered = servers.OrderBy(server => server.Backup).ThenBy(server => server.ToString(), StringComparer.Ordinal);
        return new LookupResult([.. ordered.DistinctBy(server => server.Name)], error, TimeSpan.FromSeconds(ttl));
    }

    /// <summary>SRV weights range up to 65535, and 0 means a very small share rather than none.</summary>
    private static int? ScaleWeight(int weight, int max) =>
        max == 0 ? null : Math.Max(1, weight * ServerEntry.MaxWeight / Math.Max(max, ServerEntry.MaxWeight));

    /// <summary>Returns a target's IPv4 addresses, or its IPv6 addresses if it has none.</summary>
    private async Task<List<AddressRecord>> ResolveAsync(string target, List<AddressRecord> known, CancellationToken cancel)
    {
        foreach (var type in new[] { QueryType.A, QueryType.AAAA })
        {
            if (known.Count == 0)
                known.AddRange((await QueryAsync(target, type, cancel).ConfigureAwait(false)).Answers.AddressRecords());
        }

        known.RemoveAll(record => ServerEntry.TryParse(new IPEndPoint(record.Address, 1).ToString()) is null);
        return known.Exists(record => record is ARecord) ? known.FindAll(record => record is ARecord) : known;
    }

    private async Task<IDnsQueryResponse> QueryAsync(string name, QueryType type, CancellationToken cancel)
    {
        _client ??= CreateClient();
        IDnsQueryResponse response;
        try
        {
            response = await _client.QueryAsync(name, type, cancellationToken: cancel).ConfigureAwait(false);
        }
        catch (DnsResponseException e)
        {
            // Use a fixed message. The DNS library's message contains the query ID, so a repeated failure would be logged as a new error
            // every time.
            throw new IOException($"no valid response over TCP from {string.Join(", ", _client.NameServers)}", e);
        }

        if (response.Header.ResultTruncated)
            throw new IOException($"{response.NameServer} truncated the response for {name}");
        return response.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain
            ? response
            : throw new IOException($"{response.NameServer} responded with {response.Header.ResponseCode} for {name}");
    }

    private LookupClient CreateClient()
    {
        var options = settings.NameServers.IsEmpty ? new LookupClientOptions() : new LookupClientOptions(settings.NameServers.ToArray());
        options.UseTcpOnly = true;
        options.UseCache = false;
        options.UseRandomNameServer = false;
        options.ContinueOnEmptyResponse = false;
        options.Timeout = TimeSpan.FromSeconds(2);
        options.Retries = 1;
        return new LookupClient(options);
    }
}
