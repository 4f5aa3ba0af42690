using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Native;

namespace HaActors.Net.Passwords;

/// <summary>Password hashes in the format of crypt(5): bcrypt, SHA-crypt, yescrypt and MD5-crypt, including Apache's variant.</summary>
public static partial class PasswordHash
{
    /// <summary>False if this machine lacks libcrypt.</summary>
    public static bool IsAvailable => Crypt.IsInstalled;

    /// <summary>True for a complete hash of a supported method.</summary>
    public static bool IsSupported(string hash) => HashFormatRegex().IsMatch(hash);

    /// <summary>True for the default hash of htpasswd.</summary>
    public static bool IsApacheMd5(string hash) => hash.StartsWith(ApacheMd5.Prefix, StringComparison.Ordinal);

    /// <summary>Hashes a password with SHA-512-crypt and a random salt.</summary>
    /// <exception cref="ArgumentException">The password is longer than 511 bytes or contains a zero byte.</exception>
    public static string Create(string password) =>
        Crypt.Hash(Encoding.UTF8.GetBytes(password), $"$6${RandomNumberGenerator.GetHexString(16)}")
        ?? throw new ArgumentException("The password is too long or contains a zero byte.", nameof(password));

    /// <summary>Takes milliseconds to seconds. Never call it on an event loop.</summary>
    internal static bool Verify(ReadOnlySpan<byte> password, string hash) =>
        (IsApacheMd5(hash) ? ApacheMd5.Hash(password, hash) : Crypt.Hash(password, hash)) is { } computed
        && CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(computed.AsSpan()), MemoryMarshal.AsBytes(hash.AsSpan()));

    [GeneratedRegex(
        """
        ^\$(?: 2[aby]\$ (?:0[4-9]|1[0-7])\$ [./0-9A-Za-z]{53}
             | 5\$ (?:rounds=[1-9][0-9]{3,6}\$)? [^$:\s]{0,16}\$ [./0-9A-Za-z]{43}
             | 6\$ (?:rounds=[1-9][0-9]{3,6}\$)? [^$:\s]{0,16}\$ [./0-9A-Za-z]{86}
             | y\$ [./0-9A-Za-z]+\$ [./0-9A-Za-z]*\$ [./0-9A-Za-z]{43}
             | (?:apr)?1\$ [^$:\s]{0,8}\$ [./0-9A-Za-z]{22} )\z
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex HashFormatRegex();
}
