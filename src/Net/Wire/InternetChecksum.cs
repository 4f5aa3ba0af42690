using System.Buffers.Binary;

namespace HaActors.Net.Wire;

/// <summary>The 16-bit one's complement checksum of RFC 1071, as used by IPv4 and VRRP. Stateless and thread-safe.</summary>
public static class InternetChecksum
{
    /// <summary>Adds big-endian 16-bit words (an odd last byte is padded with zero) to an unfolded sum.</summary>
    /// <param name="sum">
    /// The sum so far, or 0 at the start. It cannot overflow with fewer than 65537 words, far more than a frame has.
    /// </param>
    public static uint Add(ReadOnlySpan<byte> data, uint sum = 0)
    {
        while (data.Length >= 2)
        {
            sum += BinaryPrimitives.ReadUInt16BigEndian(data);
            data = data[2..];
        }

        return data.IsEmpty ? sum : sum + (uint)(data[0] << 8);
    }

    /// <summary>
    /// Adds the pseudo header of RFC 9293 section 3.1, or for IPv6 of RFC 8200 section 8.1: source, destination, protocol, and length of
    /// the payload.
    /// </summary>
    public static uint AddPseudoHeader(WireAddress source, WireAddress destination, byte protocol, int length, uint sum = 0)
    {
        Span<byte> bytes = stackalloc byte[2 * WireAddress.V6Size];
        var size = source.Write(bytes);
        size += destination.Write(bytes[size..]);
        return Add(bytes[..size], sum) + protocol + (uint)length;
    }

    /// <summary>
    /// Folds a sum to the value of the checksum field. Returns 0 if the summed data already contained a correct checksum.
    /// </summary>
    public static ushort Finish(uint sum)
    {
        while (sum >> 16 != 0)
            sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~sum;
    }
}
