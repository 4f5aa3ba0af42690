using System.Net;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Proxy.Stick;

/// <summary>Converts stick table keys between fixed-length bytes and text. Has no state or side effects.</summary>
internal static class StickKeyCodec
{
    /// <summary>The length of an address key. IPv4 is stored as an IPv4-mapped address (RFC 4291 section 2.5.5.2).</summary>
    public const int AddressLength = 16;

    public const int MaxKeyLength = 64;

    public static int KeyLength(StickSettings settings) =>
        settings.On == StickKey.Source ? AddressLength : settings.HasHashes ? KeyHash.MaxTextLength : settings.Length;

    /// <summary>Writes an address of 4 or 16 bytes as a key.</summary>
    public static void WriteAddress(ReadOnlySpan<byte> address, Span<byte> key)
    {
        key.Clear();
        if (address.Length == 4)
            key[11] = key[10] = 0xff;
        address.CopyTo(key[(AddressLength - address.Length)..]);
    }

    /// <summary>Writes a value as a key. A long value is truncated, as in HAProxy; a short one is padded with zeros.</summary>
    public static void WriteValue(ReadOnlySpan<byte> value, Span<byte> key)
    {
        key.Clear();
        value[..Math.Min(value.Length, key.Length)].CopyTo(key);
    }

    /// <summary>Parses the output of <see cref="Format"/>. Returns false if the text is not a valid key for the table.</summary>
    public static bool TryRead(string text, StickSettings settings, Span<byte> key)
    {
        if (settings.On == StickKey.Source)
        {
            if (!IPAddress.TryParse(text, out var address))
                return false;
            WriteAddress((address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes(), key);
            return true;
        }

        if (text.Length == 0 || text.Any(character => character is '\0' or > '\u00ff'))
            return false;
        // During a change of the configuration, a peer may still send whole values.
        if (settings.HasHashes && KeyHash.TryParse(text) is null)
            return false;
        WriteValue(Encoding.Latin1.GetBytes(text), key);
        return true;
    }

    public static string Format(ReadOnlySpan<byte> key, StickSettings settings)
    {
        if (settings.On != StickKey.Source)
            return Encoding.Latin1.GetString(key.TrimEnd((byte)0));
        var address = new IPAddress(key);
        return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
    }
}
