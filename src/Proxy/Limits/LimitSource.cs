using System.Buffers.Binary;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Identifies a client for a limit, by a number that is the same on all nodes: the client's masked address, or the hash of a header or
/// cookie value.
/// </summary>
/// <param name="Start">
/// The first eight bytes of the header or cookie value, for display. The rest is not kept, because the value may be a secret.
/// </param>
internal readonly record struct LimitSource(UInt128 Number, ulong Start)
{
    /// <param name="address">4 or 16 bytes.</param>
    public static LimitSource FromAddress(ReadOnlySpan<byte> address, LimitKey key)
    {
        var number = AddressRanges.ToUInt128(address);
        return new LimitSource(number & (UInt128.MaxValue << (128 - Networks.ClientPrefixLength(number, key.Length4, key.Length6))), 0);
    }

    /// <summary>Reads the source from a header or cookie. Returns false if the request has none.</summary>
    public static bool TryRead(RequestHead head, ReadOnlySpan<byte> bytes, RequestKey key, out LimitSource source)
    {
        source = default;
        if (!key.TryRead(head, bytes, out var value))
            return false;
        if (!key.IsAuthorization)
        {
            source = FromValue(value);
            return true;
        }

        Span<byte> copy = stackalloc byte[value.Length];
        value.CopyTo(copy);
        source = FromValue(AuthorizationKey.Normalize(copy));
        return true;
    }

    public static LimitSource FromValue(ReadOnlySpan<byte> value)
    {
        Span<byte> start = stackalloc byte[8];
        start.Clear();
        value[..Math.Min(value.Length, start.Length)].CopyTo(start);
        return new LimitSource(
            new UInt128(StableHash.Compute(value), StableHash.Compute(value, seed: 1)), BinaryPrimitives.ReadUInt64BigEndian(start));
    }
}
