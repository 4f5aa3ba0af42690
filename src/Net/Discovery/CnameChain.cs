using System.Net;
using System.Text.RegularExpressions;
using DnsClient;

namespace HaActors.Net.Discovery;

/// <summary>Follows CNAME records to the name that holds the data.</summary>
public static partial class CnameChain
{
    private const int MaxLength = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the end of the chain, in lower case and with a final dot. A name without a CNAME is its own end.</summary>
    /// <param name="findTarget">Returns the target of a name's CNAME record, or null if it has none.</param>
    /// <exception cref="IOException">A lookup has failed, the chain is too long, or a target is not a plain name.</exception>
    public static async Task<string> FollowAsync(string name, Func<string, Task<string?>> findTarget)
    {
        for (var length = 0; length <= MaxLength; length++)
        {
            if (await findTarget(name).ConfigureAwait(false) is not { } target)
                return name;
            name = target.ToLowerInvariant();
            // The name becomes an argument of a program.
            if (!PlainNamePattern().IsMatch(name))
                throw new IOException("a target has characters other than letters, digits, hyphens and underscores");
        }

        throw new IOException($"the chain is a loop, or has more than {MaxLength} records");
    }

    /// <summary>Asks the system's name servers for the target of a name's CNAME record. Returns null if it has none.</summary>
    /// <exception cref="IOException">No server responded with a result or with NXDOMAIN.</exception>
    public static async Task<string?> FindTargetAsync(string name, CancellationToken cancel)
    {
        List<string> failures = [];
        var servers = NameServer.ResolveNameServers(fallbackToGooglePublicDns: false).DefaultIfEmpty(new NameServer(IPAddress.Loopback));
        foreach (var server in servers)
        {
            var client = new LookupClient(new LookupClientOptions(server) { UseCache = false, Timeout = Timeout, Retries = 1 });
            try
            {
                var response = await client.QueryAsync(name, QueryType.CNAME, cancellationToken: cancel).ConfigureAwait(false);
                if (response.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain)
                    return response.Answers.CnameRecords().FirstOrDefault()?.CanonicalName.Value;
                failures.Add($"{server} responded with {response.Header.ResponseCode}");
            }
            catch (Exception error) when (error is DnsResponseException or OperationCanceledException)
            {
                cancel.ThrowIfCancellationRequested();
                failures.Add($"{server} did not respond");
            }
        }

        throw new IOException($"{string.Join(", ", failures)} for {name}");
    }

    [GeneratedRegex(@"^(?:[a-z0-9_][a-z0-9_-]*\.)+\z")]
    private static partial Regex PlainNamePattern();
}
