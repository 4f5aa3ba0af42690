using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using DnsClient;
using DnsClient.Protocol;
using HaActors.Net.Model;
using HaActors.Net.Names;
using AddressRecord = DnsClient.Protocol.AddressRecord;
using SrvRecord = DnsClient.Protocol.SrvRecord;

namespace HaActors.Net.Discovery;

/// <summary>Reads DNS SRV records (RFC 2782). Each address of a target is a server.</summary>
internal sealed class SrvSource(SrvDiscovery settings) : ServerSource
{
    private const int MaxTtlSeconds = 300;

    // Each query takes a TCP connection, and dnsmasq serves only 20.
    private const int MaxConcurrentQueries = 4;

    // A DNS message ends at 65,535 bytes. Consul fills it with a random choice of records, and does not say that some are missing.
    private const int FullResponseSize = 64_000;
    private const int MaxMissedResponses = 20;

    // Leaves time for two silent name servers within the timeout of the lookup.
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(8);

    private LookupClient? _client;
    private Dictionary<string, int> _missed = [];       // consecutive full responses without a server, by its name
    private HashSet<string> _failedTargets = [];

    /// <summary>The families that frontends in mode kernel forward. If empty, each target gets one family, preferably IPv4.</summary>
    public ImmutableArray<AddressFamily> RequiredFamilies { get; init; } = [];

    public Func<IPAddress, bool> HasRoute { get; init; } = AddressFamilies.HasRoute;

    protected override async Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var dns = new NameServerList(_client ??= NameServerList.CreateClient(), ListNameServers());
        var response = await dns.QueryAsync(settings.Target, QueryType.SRV, cancel).ConfigureAwait(false);
        // The target "." means that the service is not available.
        var records = response.Answers.SrvRecords().Where(record => record.Target.Value != "." && record.Port > 0).ToList();
        if (records.Count == 0)
            return new LookupResult([]);

        var targets = await ResolveAllAsync(dns, records, response.Additionals, cancel).ConfigureAwait(false);
        var servers = CreateServers(records, targets).ToList();
        var faulty = targets.Values.Where(each => each.Problem is not null).MinBy(each => each.Name, StringComparer.Ordinal);
        if (servers.Count == 0 && faulty?.Failure is { } failure)
            return LookupResult.Failed(failure);

        var error = faulty?.Problem ?? "";
        if (response.MessageSize >= FullResponseSize)
        {
            AddRecentlySeen(servers);
            error = "may be incomplete, because the records fill a whole DNS response; split the service or use a file";
        }

        var ttl = Math.Min(records.Min(each => each.InitialTimeToLive), targets.Values.Min(each => each.TimeToLive));
        // Name servers rotate their records, but the order must be stable and the same on all nodes.
        var ordered = servers.OrderBy(server => server.Priority).ThenBy(server => server.ToString(), StringComparer.Ordinal);
        return new LookupResult([.. ordered.DistinctBy(server => server.Name)], error, TimeSpan.FromSeconds(ttl));
    }

    private static IEnumerable<ServerEntry> CreateServers(List<SrvRecord> records, Dictionary<string, Target> targets)
    {
        var firstPriority = records.Min(record => record.Priority);
        return from tier in records.GroupBy(record => record.Priority)
               let maxWeight = tier.Max(record => record.Weight)
               from record in tier
               let target = targets[NameOf(record.Target)]
               from address in target.Addresses
               select ServerEntry.FromAddress(address.ToString(), record.Port) with
               {
                   Weight = ScaleWeight(record.Weight, maxWeight),
                   Backup = tier.Key > firstPriority,
                   Priority = tier.Key > firstPriority ? tier.Key : null,
                   DnsName = ServerEntry.IsHostName(target.Name) ? target.Name : null,
               };
    }

    /// <summary>
    /// SRV weights range up to 65535, and 0 means a very small share rather than none. Registries send 0 or 1 if no weights were chosen, so
    /// those become the backend's default weight, which its configured servers have too.
    /// </summary>
    private static int? ScaleWeight(int weight, int max) =>
        max <= 1 && weight == max ? null : Math.Max(1, weight * ServerEntry.MaxWeight / Math.Max(max, ServerEntry.MaxWeight));

    private static string NameOf(DnsString name) => name.Value.TrimEnd('.').ToLowerInvariant();

    private ImmutableArray<NameServer> ListNameServers() => settings.NameServers.IsEmpty
        ? [.. NameServer.ResolveNameServers(fallbackToGooglePublicDns: false).DefaultIfEmpty(new NameServer(IPAddress.Loopback))]
        : [.. settings.NameServers.Select(endpoint => new NameServer(endpoint))];

    private void AddRecentlySeen(List<ServerEntry> servers)
    {
        var missing = Known.ExceptBy(servers.Select(server => server.Name), server => server.Name).ToList();
        _missed = missing.ToDictionary(server => server.Name, server => _missed.GetValueOrDefault(server.Name) + 1);
        servers.AddRange(missing.Where(server => _missed[server.Name] < MaxMissedResponses));
    }

    private async Task<Dictionary<string, Target>> ResolveAllAsync(
        NameServerList dns, List<SrvRecord> records, IEnumerable<DnsResourceRecord> additionals, CancellationToken cancel)
    {
        var attached = additionals.AddressRecords().ToLookup(record => NameOf(record.DomainName));
        var known = Known.Where(server => IPAddress.IsValid(server.Host))
            .ToLookup(each => each.DnsName, each => IPAddress.Parse(each.Host));
        var targets = records.Select(record => NameOf(record.Target)).Distinct()
            .ToDictionary(name => name, name => new Target(name, [.. attached[name]], [.. known[name].Distinct()]));
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ResolveTimeout);
        var failed = new ConcurrentBag<string>();
        // Targets that failed last time go last, so that they cannot use up the time of the others.
        await Parallel.ForEachAsync(
            targets.Values.OrderBy(target => _failedTargets.Contains(target.Name)),
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentQueries },
            async (target, _) =>
            {
                var isSuspect = !deadline.IsCancellationRequested || _failedTargets.Contains(target.Name);
                await ResolveAsync(dns, target, deadline.Token).ConfigureAwait(false);
                if (isSuspect && target.Failure is not null)
                    failed.Add(target.Name);
            }).ConfigureAwait(false);
        _failedTargets = [.. failed];
        return targets;
    }

    private async Task ResolveAsync(NameServerList dns, Target target, CancellationToken cancel)
    {
        foreach (var family in RequiredFamilies)
            target.Addresses.AddRange(await target.FindAsync(dns, family, cancel).ConfigureAwait(false));
        if (!RequiredFamilies.IsEmpty)
            return;

        // A response that has only IPv6 addresses for a target needs no query for IPv4.
        AddressFamily[] families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];
        foreach (var family in families.OrderByDescending(target.HasAttached))
        {
            var found = await target.FindAsync(dns, family, cancel).ConfigureAwait(false);
            var isReachable = found.Any(HasRoute);
            if (isReachable || target.Addresses.Count == 0)
                target.Addresses = found;
            if (isReachable)
                return;
        }
    }

    /// <param name="attached">Its records in the additional section of the SRV response.</param>
    /// <param name="known">Its addresses in the last list, which stay in use if a query fails.</param>
    private sealed class Target(string name, List<AddressRecord> attached, List<IPAddress> known)
    {
        // A failed query is repeated after this time at the latest.
        private const int RetrySeconds = 5;

        public string Name => name;

        public List<IPAddress> Addresses { get; set; } = [];

        public int TimeToLive { get; private set; } = MaxTtlSeconds;

        public string? Failure { get; private set; }

        public string? Problem => (Failure, Addresses.Count) switch
        {
            (null, 0) => $"skipped {name}, which has no address",
            (null, _) => null,
            (_, 0) => $"skipped {name}: {Failure}",
            _ => $"uses the last known addresses of {name}: {Failure}",
        };

        public bool HasAttached(AddressFamily family) => attached.Exists(record => record.Address.AddressFamily == family);

        public async Task<List<IPAddress>> FindAsync(NameServerList dns, AddressFamily family, CancellationToken cancel)
        {
            try
            {
                var type = family == AddressFamily.InterNetwork ? QueryType.A : QueryType.AAAA;
                var records = attached.FindAll(record => record.Address.AddressFamily == family);
                if (records.Count == 0)
                    records.AddRange((await dns.QueryAsync(name, type, cancel).ConfigureAwait(false)).Answers.AddressRecords());
                TimeToLive = records.Select(record => record.InitialTimeToLive).Append(TimeToLive).Min();
                return [.. records.Select(record => record.Address).Where(IsUnicast)];
            }
            catch (Exception error) when (error is IOException or ArgumentException)
            {
                Failure ??= error.Message;
                TimeToLive = Math.Min(TimeToLive, RetrySeconds);
                return known.FindAll(address => address.AddressFamily == family);
            }
        }

        private static bool IsUnicast(IPAddress address) => ServerEntry.TryParse(new IPEndPoint(address, 1).ToString()) is not null;
    }
}
