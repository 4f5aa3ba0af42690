using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Wire;

/// <summary>
/// The shared key of a CARP group. The digest is HMAC-SHA1 with the password over the version, type, vhid, virtual addresses (IPv4 before
/// IPv6, ascending) and advert counter, as in ucarp (which has one address), FreeBSD and OpenBSD. A node with different addresses is
/// therefore rejected like one with a different password. Immutable; signing and verifying do not allocate.
/// </summary>
[SuppressMessage("Security", "CA5350:Do Not Use Weak Cryptographic Algorithms", Justification = "CARP version 2 requires SHA-1.")]
public sealed class CarpKey
{
    /// <summary>The longest password, in characters. CARP_KEY_LEN is 20, and ucarp counts the terminating NUL.</summary>
    public const int MaxPasswordLength = 19;

    private const byte Version = 2;
    private const byte AdvertisementType = 1;
    private const int MaxAddresses = 255;

    private readonly byte[] _key;
    private readonly byte[] _prefix;
    private readonly byte[]? _prefixWithoutLinkLocal;

    /// <param name="password">1-19 characters of ASCII.</param>
    /// <param name="addresses">1-255 virtual addresses in any order.</param>
    public CarpKey(string password, byte vhid, IEnumerable<WireAddress> addresses)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(password.Length, MaxPasswordLength);
        var sorted = addresses.OrderBy(address => address.IsV6).ThenBy(address => address).ToArray();
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sorted.Length, MaxAddresses);
        _key = Encoding.ASCII.GetBytes(password);
        _prefix = BuildPrefix(vhid, sorted);
        if (sorted.Any(address => address.IsLinkLocal))
            _prefixWithoutLinkLocal = BuildPrefix(vhid, sorted.Where(address => !address.IsLinkLocal));
    }

    /// <summary>Writes the digest of an advert with this counter, 20 bytes.</summary>
    public void Sign(ulong counter, Span<byte> digest) => Sign(_prefix, counter, digest);

    /// <summary>
    /// Verifies an advert's digest in constant time. OpenBSD omits link-local addresses when it sends (HMAC_NOV6LL in netinet/ip_carp.c)
    /// and accepts both forms; this method accepts both too.
    /// </summary>
    public bool Accepts(in CarpAdvert advert) =>
        Accepts(_prefix, advert) || (_prefixWithoutLinkLocal is { } prefix && Accepts(prefix, advert));

    private static byte[] BuildPrefix(byte vhid, IEnumerable<WireAddress> addresses)
    {
        byte[] prefix = [Version, AdvertisementType, vhid];
        foreach (var address in addresses)
        {
            var length = prefix.Length;
            Array.Resize(ref prefix, length + address.Size);
            address.Write(prefix.AsSpan(length));
        }

        return prefix;
    }

    private bool Accepts(byte[] prefix, in CarpAdvert advert)
    {
        Span<byte> expected = stackalloc byte[HMACSHA1.HashSizeInBytes];
        Sign(prefix, advert.Counter, expected);
        return CryptographicOperations.FixedTimeEquals(expected, advert.Digest);
    }

    private void Sign(byte[] prefix, ulong counter, Span<byte> digest)
    {
        Span<byte> message = stackalloc byte[3 + WireAddress.V6Size * MaxAddresses + sizeof(ulong)];
        prefix.CopyTo(message);
        BinaryPrimitives.WriteUInt64BigEndian(message[prefix.Length..], counter);
        HMACSHA1.HashData(_key, message[..(prefix.Length + sizeof(ulong))], digest);
    }
}
