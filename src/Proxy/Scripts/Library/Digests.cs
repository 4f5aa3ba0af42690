using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Native.Lua;

namespace HaActors.Proxy.Scripts.Library;

/// <summary>The hashes of <c>ha.hash</c>, or the HMACs of one key. Keeps their contexts. Used by one thread.</summary>
/// <param name="key">Null for plain hashes.</param>
internal sealed class Digests(byte[]? key)
{
    private static readonly HashAlgorithmName[] Algorithms =
        [HashAlgorithmName.SHA256, HashAlgorithmName.SHA1, HashAlgorithmName.MD5, HashAlgorithmName.SHA384, HashAlgorithmName.SHA512];

    private readonly IncrementalHash?[] _contexts = new IncrementalHash?[Algorithms.Length];

    /// <summary>Reads the algorithm, the text and optionally the format from the arguments, and pushes the digest.</summary>
    public int Push(LuaState lua, int firstArgument, Span<byte> buffer)
    {
        Span<byte> digest = stackalloc byte[SHA512.HashSizeInBytes];
        var length = Compute(lua.GetString(firstArgument), lua.GetString(firstArgument + 1), digest);
        var format = lua.IsMissing(firstArgument + 2) ? "hex"u8 : lua.GetString(firstArgument + 2);
        return Encodings.Encode(lua, format, digest[..length], buffer);
    }

    private int Compute(ReadOnlySpan<byte> algorithm, ReadOnlySpan<byte> text, Span<byte> digest)
    {
        if (key is null && algorithm.SequenceEqual("crc32"u8))
        {
            BinaryPrimitives.WriteUInt32BigEndian(digest, Crc32.HashToUInt32(text));
            return sizeof(uint);
        }

        for (var i = 0; i < Algorithms.Length; i++)
        {
            if (!Ascii.EqualsIgnoreCase(algorithm, Algorithms[i].Name))
                continue;
            var context = _contexts[i] ??=
                key is null ? IncrementalHash.CreateHash(Algorithms[i]) : IncrementalHash.CreateHMAC(Algorithms[i], key);
            context.AppendData(text);
            return context.GetHashAndReset(digest);
        }

        throw new LuaException($"the algorithm must be {(key is null ? "crc32, " : "")}md5, sha1, sha256, sha384 or sha512");
    }
}
