using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Common;

/// <summary>
/// Hashes that are identical across nodes, processes and versions, so all nodes send a client to the same server. Uses 64-bit FNV-1a
/// followed by the MurmurHash3 finalizer. Not safe for hash tables whose keys an attacker controls.
/// </summary>
public static class StableHash
{
    private const ulong OffsetBasis = 0xcbf29ce484222325;
    private const ulong Prime = 0x100000001b3;

    public static ulong Compute(ReadOnlySpan<byte> bytes, ulong seed = 0) => Mix(ComputeFnv(bytes, seed));

    /// <summary>Plain FNV-1a, for callers that apply their own finalizer.</summary>
    public static ulong ComputeFnv(ReadOnlySpan<byte> bytes, ulong seed = 0)
    {
        var hash = OffsetBasis ^ seed;
        foreach (var each in bytes)
            hash = (hash ^ each) * Prime;
        return hash;
    }

    /// <summary>Hashes the address without the port, so all connections of a client get the same hash.</summary>
    internal static ulong Compute(in SocketName client) => Compute(client.AddressBytes);

    /// <summary>Hashes the UTF-16 code units of a name.</summary>
    public static ulong Compute(string text, ulong seed) => Compute(MemoryMarshal.AsBytes(text.AsSpan()), seed);

    public static ulong Compute(IPAddress address) => Compute(new SocketName(new IPEndPoint(address, 0)));

    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 33)) * 0xff51afd7ed558ccd;
        value = (value ^ (value >> 33)) * 0xc4ceb9fe1a85ec53;
        return value ^ (value >> 33);
    }
}
