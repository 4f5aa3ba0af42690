using System.Buffers.Binary;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>The parts of a MySQL server's greeting that a login needs (MySQL manual, "Protocol::HandshakeV10").</summary>
/// <param name="Version">The server version, for display.</param>
/// <param name="Salt">Twenty bytes; empty if the greeting is too short to hold them.</param>
/// <param name="OffersTls">Whether the server supports TLS.</param>
internal readonly record struct MysqlGreeting(string Version, byte[] Salt, bool OffersTls)
{
    /// <summary>The capability flag for TLS.</summary>
    public const int Tls = 0x800;   // CLIENT_SSL

    private const byte Protocol10 = 10;
    private const int SaltSize = 20;
    private const int FirstPart = 8;

    // This constant is the length of the thread ID, which lies between the version and the first part of the salt. Between the two parts of
    // the salt are a zero, capabilities, character set, status, a length and ten reserved bytes.
    private const int BeforeSalt = 4;
    private const int BetweenParts = 1 + 2 + 1 + 2 + 2 + 1 + 10;

    /// <exception cref="ProbeFailure">The packet is not a greeting.</exception>
    public static MysqlGreeting Read(byte[] packet)
    {
        var version = packet.AsSpan().IndexOf((byte)0) - 1;
        if (packet[0] != Protocol10 || version < 1)
            throw ProbeFailure.Malformed("not a MySQL greeting");
        var name = ProbeText.ToPrintable(packet.AsSpan(1, version));
        var first = 1 + version + 1 + BeforeSalt;
        var second = first + FirstPart + BetweenParts;
        if (packet.Length < second + SaltSize - FirstPart)
            return new MysqlGreeting(name, [], false);
        return new MysqlGreeting(
            name,
            [.. packet.AsSpan(first, FirstPart), .. packet.AsSpan(second, SaltSize - FirstPart)],
            (BinaryPrimitives.ReadUInt16LittleEndian(packet.AsSpan(first + FirstPart + 1)) & Tls) != 0);
    }
}
