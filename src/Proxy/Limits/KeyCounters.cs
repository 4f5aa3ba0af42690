using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Limits;

/// <summary>Reads and clears the rates of keys that are texts. An operator names a key by its text or by its listed hash.</summary>
internal sealed class KeyCounters(RateTableRegistry tracked, LimitRegistry limits)
{
    /// <param name="key">Null for all keys.</param>
    public IEnumerable<ClientCount> Read(CounterSource source, int position, string? key, long now)
    {
        UInt128[]? wanted = key is null ? null : [NumberOf(key)];
        if (source.Frontend is null)
        {
            var rates = tracked.GetKeyRates(source.Name, source.Period);
            // The table stores a hash as it stores an IPv6 address.
            var all = rates.ListClients().Select(each => BinaryPrimitives.ReadUInt128BigEndian(each.GetAddressBytes()));
            return from number in wanted ?? all
                   let bytes = BytesOf(number)
                   select Describe(number, rates.GetRate(bytes, now), rates.GetLifetime(bytes, now));
        }

        if (limits.Find(source.Frontend, source.Name) is not { } limit)
            return [];
        var last = limit.ListLastCounts(now);
        return from number in wanted ?? [.. last.Keys]
               select Describe(number, limit.GetCount(new LimitSource(number, 0), now), limit.GetLifetime(last, number, now));

        ClientCount Describe(UInt128 number, long rate, long lifetime) =>
            new(position, key ?? $"{new KeyHash(number, 0)}", rate, Open: 0, lifetime);
    }

    public void Clear(CounterSource source, IEnumerable<string> keys)
    {
        foreach (var number in keys.Select(NumberOf))
        {
            if (source.Frontend is null)
                tracked.GetKeyRates(source.Name, source.Period).Clear(BytesOf(number));
            else
                limits.Find(source.Frontend, source.Name)?.ClearRate(new LimitSource(number, 0), Environment.TickCount64);
        }
    }

    private static UInt128 NumberOf(string key) => (KeyHash.TryParse(key) ?? KeyHash.Of(Encoding.UTF8.GetBytes(key))).Number;

    private static byte[] BytesOf(UInt128 number)
    {
        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, number);
        return bytes;
    }
}
