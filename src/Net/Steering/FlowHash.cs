using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// Matches an ICMP error to the TCP connection that it quotes, in nft syntax. nft refuses to look up raw bytes in a set of addresses and
/// ports, so a second set holds a 32-bit hash of each connection. A hash collision is harmless: it only delivers the error to a node that
/// does not have the connection and ignores the error.
/// </summary>
/// <remarks>
/// The quoted packet starts after the 8-byte ICMP header (RFC 792, RFC 4443). It was sent by a cluster node, so it has no IP options, and
/// its destination is the client. Offsets are in bits.
/// </remarks>
internal sealed record FlowHash(bool IsV4)
{
    /// <summary>Key type of a set of hashes: a 32-bit integer.</summary>
    public const string SetType = "typeof numgen inc mod 2";

    /// <summary>The modulus and seed that complete a <c>jhash</c> expression, so that its result fits a set of 32-bit hashes.</summary>
    public const string Range = "mod 4294967295 seed 0x1";

    private const uint Seed = 1;

    /// <summary>Matches the ICMP errors that TCP acts on, including those of path MTU discovery.</summary>
    public string IsError =>
        $"{(IsV4 ? "icmp type {" : "icmpv6 type { packet-too-big,")} destination-unreachable, time-exceeded, parameter-problem }}";

    /// <summary>Matches ICMP errors that quote a TCP packet.</summary>
    public string IsTcpError => $"{IsError} {QuotedProtocol} 6";

    public string QuotedProtocol => IsV4 ? "@th,136,8" : "@th,112,8";

    public string QuotedClient => IsV4 ? "@th,192,32" : "@th,256,128";

    public string QuotedClientPort => IsV4 ? "@th,240,16" : "@th,400,16";

    /// <summary>The nft expression that hashes the connection to which a client's packet belongs.</summary>
    public string OfPacket => $"jhash {Ip} saddr . tcp sport . {Ip} daddr . tcp dport {Range}";

    /// <summary>The hash of the connection that an ICMP error quotes.</summary>
    public string OfError =>
        $"jhash {QuotedClient} . {QuotedClientPort} . {(IsV4 ? "@th,160,32 . @th,224,16" : "@th,128,128 . @th,384,16")} {Range}";

    private string Ip => IsV4 ? "ip" : "ip6";

    /// <summary>The value that the kernel computes for <see cref="OfPacket"/>. nft pads each field to four bytes.</summary>
    public static uint Compute(TcpFlow flow)
    {
        Span<byte> key = stackalloc byte[2 * (WireAddress.V6Size + sizeof(uint))];
        key.Clear();
        var size = WireAddress.From(flow.Client).Write(key);
        BinaryPrimitives.WriteUInt16BigEndian(key[size..], (ushort)flow.ClientPort);
        var half = size + sizeof(uint);
        WireAddress.From(flow.Local).Write(key[half..]);
        BinaryPrimitives.WriteUInt16BigEndian(key[(half + size)..], (ushort)flow.LocalPort);
        return (uint)((ulong)Lookup3(MemoryMarshal.Cast<byte, uint>(key[..(2 * half)])) * uint.MaxValue >> 32);
    }

    /// <summary>Bob Jenkins's lookup3 hash, for a key of 3n + 1 words.</summary>
    private static uint Lookup3(ReadOnlySpan<uint> words)
    {
        Span<uint> state = stackalloc uint[3];
        state.Fill(0xdeadbeef + (uint)(words.Length * sizeof(uint)) + Seed);
        for (; words.Length > 1; words = words[3..])
        {
            for (var i = 0; i < 3; i++)
                state[i] += words[i];
            for (var i = 0; i < MixRotations.Length; i++)
            {
                var (target, next, previous) = (i % 3, (i + 1) % 3, (i + 2) % 3);
                state[target] = (state[target] - state[previous]) ^ BitOperations.RotateLeft(state[previous], MixRotations[i]);
                state[previous] += state[next];
            }
        }

        state[0] += words[0];
        for (var i = 0; i < FinalRotations.Length; i++)
        {
            var (target, source) = ((i + 2) % 3, (i + 1) % 3);
            state[target] = (state[target] ^ state[source]) - BitOperations.RotateLeft(state[source], FinalRotations[i]);
        }

        return state[2];
    }

    private static ReadOnlySpan<byte> MixRotations => [4, 6, 8, 16, 19, 4];

    private static ReadOnlySpan<byte> FinalRotations => [14, 11, 25, 16, 4, 14, 24];
}
