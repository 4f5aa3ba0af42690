using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Common;

/// <summary>
/// Stands for a key of any length in a table, without revealing it. It is the same on all nodes. A client cannot construct a key that has
/// the hash of another.
/// </summary>
/// <param name="Number">The first 128 bits of the key's SHA-256 hash.</param>
/// <param name="Start">The first bytes of the key, for display: at most eight, and at most half of them. Padded with zeros.</param>
public readonly record struct KeyHash(UInt128 Number, ulong Start)
{
    /// <summary>The room that <see cref="Write"/> needs.</summary>
    public const int MaxTextLength = 32;

    private const int NumberSize = 16;
    private const int NumberTextLength = 22;
    private const byte Separator = (byte)'~';

    /// <summary>Allocates nothing.</summary>
    public static KeyHash Of(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        Span<byte> start = stackalloc byte[sizeof(ulong)];
        start.Clear();
        key[..Math.Min(key.Length / 2, start.Length)].CopyTo(start);
        return new KeyHash(BinaryPrimitives.ReadUInt128BigEndian(hash), BinaryPrimitives.ReadUInt64BigEndian(start));
    }

    /// <summary>Reads the result of <see cref="ToString"/>, without its start. Returns null for any other text.</summary>
    public static KeyHash? TryParse(string text)
    {
        if (text.Length is <= NumberTextLength or >= MaxTextLength || text[^(NumberTextLength + 1)] != Separator)
            return null;
        var number = text.AsSpan(text.Length - NumberTextLength);
        return Base64Url.IsValid(number, out var size) && size == NumberSize
            ? new KeyHash(BinaryPrimitives.ReadUInt128BigEndian(Base64Url.DecodeFromChars(number)), 0)
            : null;
    }

    /// <summary>Writes the start, a tilde and the number as printable ASCII, padded with zeros.</summary>
    public void Write(Span<byte> text)
    {
        text.Clear();
        Span<byte> bytes = stackalloc byte[NumberSize];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, Start);
        var length = 0;
        foreach (var character in bytes[..sizeof(ulong)].TrimEnd((byte)0))
            text[length++] = character is > (byte)' ' and < Separator ? character : (byte)'?';
        text[length] = Separator;
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Number);
        Base64Url.EncodeToUtf8(bytes, text[(length + 1)..]);
    }

    public override string ToString()
    {
        Span<byte> text = stackalloc byte[MaxTextLength];
        Write(text);
        return Encoding.ASCII.GetString(text.TrimEnd((byte)0));
    }
}
