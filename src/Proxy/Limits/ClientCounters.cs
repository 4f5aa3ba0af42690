using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>Reads and clears the rates of clients for an operator. The loops continue to count meanwhile.</summary>
internal sealed class ClientCounters(RateTableRegistry tracked, LimitRegistry limits)
{
    private readonly KeyCounters _keys = new(tracked, limits);

    /// <param name="key">An address or a text, or null for all clients.</param>
    public ImmutableArray<ClientCount> Read(ImmutableArray<CounterSource> sources, string? key)
    {
        var now = Environment.TickCount64;
        var wanted = key is null ? null : ParseAll([key]);
        return
        [
            .. sources.SelectMany((source, i) => source.HasHashes ? _keys.Read(source, i, key, now) : ReadAddresses(source, i))
                .Where(count => count.Rate + count.Open > 0),
        ];

        IEnumerable<ClientCount> ReadAddresses(CounterSource source, int position) =>
            FindLimit(source) is { } limit ? ReadLimit(limit, position) : ReadTracked(source, position);

        IEnumerable<ClientCount> ReadLimit(LimitTable limit, int position)
        {
            var by = limit.Settings.Key;
            var last = limit.ListLastCounts(now);
            var clients = wanted?.Select(address => LimitSource.FromAddress(address.GetAddressBytes(), by).Number) ?? last.Keys;
            return clients.Select(client => new ClientCount(
                position,
                Networks.Format(Networks.FromUInt128(client, by.Length4, by.Length6)),
                limit.GetCount(new LimitSource(client, 0), now),
                Open: 0,
                limit.GetLifetime(last, client, now)));
        }

        IEnumerable<ClientCount> ReadTracked(CounterSource source, int position)
        {
            if (source.Frontend is not null)
                return [];
            var (rates, open) = (tracked.GetRates(source.Name, source.Period), tracked.GetConnectionCounts(source.Name));
            return from address in wanted ?? rates.ListClients()
                   let bytes = address.GetAddressBytes()
                   select new ClientCount(
                       position, $"{address}", rates.GetRate(bytes, now), open.GetCount(bytes), rates.GetLifetime(bytes, now));
        }
    }

    /// <summary>Sets the rates of clients to zero. Their open connections still count.</summary>
    public void Clear(ImmutableArray<CounterSource> sources, ImmutableArray<string> keys)
    {
        var addresses = ParseAll(keys).ConvertAll(address => address.GetAddressBytes());
        foreach (var source in sources)
        {
            if (source.HasHashes)
                _keys.Clear(source, keys);
            else if (FindLimit(source) is { } limit)
                addresses.ForEach(each => limit.ClearRate(LimitSource.FromAddress(each, limit.Settings.Key), Environment.TickCount64));
            else if (source.Frontend is null)
                addresses.ForEach(each => tracked.GetRates(source.Name, source.Period).Clear(each));
        }
    }

    // A table of HAProxy's type ipv6 has IPv4 clients in their mapped form.
    private static List<IPAddress> ParseAll(IEnumerable<string> keys) =>
    [
        .. keys.Select(key => Networks.ParseListEntry(key)?.BaseAddress).OfType<IPAddress>()
            .Select(address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address),
    ];

    private LimitTable? FindLimit(CounterSource source) => source.Frontend is null ? null : limits.Find(source.Frontend, source.Name);
}
