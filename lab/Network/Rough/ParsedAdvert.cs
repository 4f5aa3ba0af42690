using System.Buffers.Binary;

namespace HaActors.Lab.Network.Rough;

/// <summary>
/// The fields of an IPv4 VRRP (RFC 9568 section 5.2, RFC 3768) or CARP advert that decide which of two Masters keeps the address.
/// </summary>
/// <param name="Id">The VRID or VHID.</param>
/// <param name="Rank">The higher rank stays Master; 0 means that the sender releases the address.</param>
internal readonly record struct ParsedAdvert(byte Id, long Rank)
{
    private const int EthernetSize = 14;
    private const byte Protocol = 112;          // VRRP, and CARP by convention
    private const int CarpSize = 36;
    private const byte CarpAuthLength = 7;      // at the offset of the VRRP version 2 address count
    private const long MaxCarpInterval = 256 * 256;

    /// <param name="frame">The frame, starting with the Ethernet header.</param>
    public static bool TryRead(ReadOnlySpan<byte> frame, out ParsedAdvert advert)
    {
        advert = default;
        if (frame.Length < EthernetSize + 28 || BinaryPrimitives.ReadUInt16BigEndian(frame[12..]) != 0x0800)
            return false;

        var packet = frame[EthernetSize..];
        var header = (packet[0] & 0x0f) * 4;
        var length = BinaryPrimitives.ReadUInt16BigEndian(packet[2..]);
        if (packet[9] != Protocol || length > packet.Length || length < header + 8)
            return false;

        var message = packet[header..length];
        if (message.Length == CarpSize && message[3] == CarpAuthLength)
        {
            // CARP ranks routers by advbase and advskew: the router that advertises more often wins, and on a tie the lower address wins.
            var frequencyRank = MaxCarpInterval - (256 * message[5]) - message[2];
            advert = new ParsedAdvert(
                message[1], message[5] == 255 ? 0 : (frequencyRank << 32) | ~BinaryPrimitives.ReadUInt32BigEndian(packet[12..]));
            return true;
        }

        // With equal priorities the higher address wins.
        advert =
            new ParsedAdvert(
                message[1], message[2] == 0 ? 0 : ((long)message[2] << 32) | BinaryPrimitives.ReadUInt32BigEndian(packet[12..]));
        return true;
    }
}
