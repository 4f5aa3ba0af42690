using System.Collections.Immutable;
using DnsClient;

namespace HaActors.Net.Discovery;

/// <summary>
/// Sends the queries of one lookup to name servers in their order. Servers that are silent on the first query are left out of the others,
/// so each costs one timeout per lookup. Queries after the first may run concurrently.
/// </summary>
internal sealed class NameServerList(LookupClient client, ImmutableArray<NameServer> servers)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private ImmutableArray<NameServer>? _responsive;

    /// <summary>Queries use TCP, because Consul shortens UDP responses without setting the truncation flag.</summary>
    public static LookupClient CreateClient() => new(new LookupClientOptions
    {
        AutoResolveNameServers = false,
        UseTcpOnly = true,
        UseCache = false,
        ContinueOnEmptyResponse = false,
        // The server may have closed a pooled connection.
        Retries = 1,
    });

    /// <exception cref="IOException">No server responded with a result or with NXDOMAIN.</exception>
    public async Task<IDnsQueryResponse> QueryAsync(string name, QueryType type, CancellationToken cancel)
    {
        var silent = new List<NameServer>();
        string? error = null;
        foreach (var server in _responsive ?? servers)
        {
            if (await TryQueryAsync(server, name, type, cancel).ConfigureAwait(false) is not { } response)
            {
                silent.Add(server);
            }
            else if (response.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain)
            {
                _responsive ??= servers.RemoveRange(silent);
                return response;
            }
            else
            {
                error ??= $"{server} responded with {response.Header.ResponseCode} for {name}";
            }
        }

        throw new IOException(error ?? $"no valid response over TCP from {string.Join(", ", silent)}");
    }

    private async Task<IDnsQueryResponse?> TryQueryAsync(NameServer server, string name, QueryType type, CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(Timeout);
        try
        {
            return await client.QueryServerAsync(new[] { server }, name, type, cancellationToken: timeout.Token).ConfigureAwait(false);
        }
        catch (DnsResponseException error) when (error.Message.Contains("truncated", StringComparison.OrdinalIgnoreCase))
        {
            throw new IOException($"{server} truncated the response for {name}", error);
        }
        catch (Exception error) when (error is DnsResponseException or OperationCanceledException)
        {
            // The library's message contains the query ID, so a repeated failure would be logged as a new error every time.
            return null;
        }
    }
}
