using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Reads and clears the rates of clients for an operator, who names a client by its address, its text or the listed hash of that. The loops
/// continue to count meanwhile.
/// </summary>
internal sealed class ClientCounters(LimitRegistry limits)
{
    /// <param name="key">Null for all clients.</param>
    public ImmutableArray<ClientCount> Read(ImmutableArray<CounterSource> sources, string? key)
    {
        var now = Environment.TickCount64;
        return
        [
            .. from source in sources.Index()
               let table = Find(source.Item)
               where table is not null
               from number in key is null ? table.Rates.ListKeys() : Parse(key, table.Key)
               let rate = table.Rates.Get(number ^ table.Site, now)
               let open = table.Rates.Connections?.GetCount(number) ?? 0
               where rate + open > 0
               let left = table.Rates.GetTimeLeft(number ^ table.Site, now)
               select new ClientCount(source.Index, Format(number, table.Key, key), rate, open, left),
        ];
    }

    /// <summary>Sets the rates of clients to zero. Their open connections still count.</summary>
    public void Clear(ProxyQuery.ClearTable query)
    {
        var now = Environment.TickCount64;
        foreach (var table in query.Sources.Select(Find).OfType<Table>())
        {
            if (query.ClearsAll)
                table.Rates.Clear(key: null, now);
            foreach (var number in query.Keys.SelectMany(key => Parse(key, table.Key)))
                table.Rates.Clear(number ^ table.Site, now);
        }
    }

    private static string Format(UInt128 number, LimitKey by, string? text) => by.On == StickKey.Source
        ? Networks.Format(Networks.FromUInt128(number, by.Length4, by.Length6))
        : text ?? $"{new KeyHash(number, 0)}";

    private static IEnumerable<UInt128> Parse(string key, LimitKey by)
    {
        if (by.On == StickKey.Source)
            return Networks.ParseListEntry(key) is { } net ? [LimitSource.FromAddress(net.BaseAddress.GetAddressBytes(), by).Number] : [];
        if (KeyHash.TryParse(key) is { } hash)
            return [hash.Number];
        var text = Encoding.UTF8.GetBytes(key);
        var asWritten = Hash(text);
        var asCredentials = Hash(AuthorizationKey.Normalize(text));
        return asWritten == asCredentials ? [asWritten] : [asWritten, asCredentials];

        UInt128 Hash(ReadOnlySpan<byte> value) => by.On == StickKey.Text ? KeyHash.Of(value).Number : LimitSource.FromValue(value).Number;
    }

    private Table? Find(CounterSource source)
    {
        if (source.Frontend is not null)
            return limits.Find(source.Frontend, source.Name) is { } limit ? new Table(limit.Rates, limit.Settings.Key, limit.Site) : null;
        var key = RateTableRegistry.Describe(source.Name, source.Period, source.HasHashes).Key;
        return new Table(limits.Tracked.GetRates(source.Name, source.Period, source.HasHashes), key, 0);
    }

    private sealed record Table(RateTable Rates, LimitKey Key, UInt128 Site);
}
