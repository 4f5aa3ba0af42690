using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Passwords;

/// <summary>The default hash of htpasswd. It is MD5-crypt with another prefix, which is hashed too, so libcrypt cannot verify it.</summary>
internal static class ApacheMd5
{
    public const string Prefix = "$apr1$";

    private const int Rounds = 1000;
    private const string Alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    // The digest's bytes in the order in which they are encoded, six bits at a time from the lowest.
    private static ReadOnlySpan<byte> OutputOrder => [12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11];

    /// <summary>Hashes a password with the salt of an existing hash. Returns null if the system forbids MD5, as in FIPS mode.</summary>
    public static string? Hash(ReadOnlySpan<byte> password, string existing)
    {
        var salt = existing.Split('$')[2];
        try
        {
            return $"{Prefix}{salt}${Encode(ComputeDigest(password, Encoding.UTF8.GetBytes(salt)))}";
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static byte[] ComputeDigest(ReadOnlySpan<byte> password, byte[] salt)
    {
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        md5.AppendData(password);
        md5.AppendData(salt);
        md5.AppendData(password);
        var digest = md5.GetHashAndReset();

        md5.AppendData(password);
        md5.AppendData(Encoding.ASCII.GetBytes(Prefix));
        md5.AppendData(salt);
        for (var left = password.Length; left > 0; left -= digest.Length)
            md5.AppendData(digest, 0, Math.Min(left, digest.Length));
        for (var bits = password.Length; bits > 0; bits >>= 1)
            md5.AppendData(bits % 2 == 1 ? "\0"u8 : password[..1]);
        md5.GetHashAndReset(digest);

        for (var round = 0; round < Rounds; round++)
        {
            md5.AppendData(round % 2 == 1 ? password : digest);
            if (round % 3 != 0)
                md5.AppendData(salt);
            if (round % 7 != 0)
                md5.AppendData(password);
            md5.AppendData(round % 2 == 1 ? digest : password);
            md5.GetHashAndReset(digest);
        }

        return digest;
    }

    private static string Encode(byte[] digest)
    {
        UInt128 bits = 0;
        for (var i = 0; i < digest.Length; i++)
            bits |= (UInt128)digest[OutputOrder[i]] << (8 * i);
        var text = new StringBuilder();
        for (var shift = 0; shift < MD5.HashSizeInBits; shift += 6)
            text.Append(Alphabet[(int)((bits >> shift) & 63)]);
        return text.ToString();
    }
}
