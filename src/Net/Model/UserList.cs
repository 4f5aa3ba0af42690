using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace HaActors.Net.Model;

/// <summary>
/// Users and their password hashes. It remembers a salted digest of each user's verified credentials, so that only the first request
/// pays for the slow hash. Credentials have the form <c>NAME:PASSWORD</c>. Thread-safe.
/// </summary>
public sealed class UserList
{
    /// <summary>In bytes. Apache's htpasswd allows 255 each for the name and the password.</summary>
    internal const int MaxCredentialsLength = 512;

    private readonly byte[] _salt = RandomNumberGenerator.GetBytes(16);
    private readonly FrozenDictionary<string, User>.AlternateLookup<ReadOnlySpan<char>> _users;
    private readonly string? _decoyHash;

    /// <param name="hashes">Each user's password hash, by name.</param>
    public UserList(IReadOnlyDictionary<string, string> hashes)
    {
        _users = hashes.ToFrozenDictionary(each => each.Key, each => new User(Encoding.UTF8.GetBytes(each.Key), each.Value))
            .GetAlternateLookup<ReadOnlySpan<char>>();
        _decoyHash = hashes.Values.FirstOrDefault();
        Hashes = hashes;
    }

    /// <summary>The password hashes by user name.</summary>
    public IReadOnlyDictionary<string, string> Hashes { get; }

    /// <summary>Returns the user's name if these credentials have been verified before. Fast, and allocates nothing.</summary>
    internal byte[]? FindVerified(ReadOnlySpan<byte> credentials)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        ComputeDigest(credentials, digest);
        return Find(credentials) is { } user && CryptographicOperations.FixedTimeEquals(user.Verified, digest) ? user.Name : null;
    }

    /// <summary>Returns the user's name if the password is correct. Never call it on an event loop.</summary>
    /// <param name="matches">Compares a password with a hash.</param>
    internal byte[]? Verify(ReadOnlySpan<byte> credentials, Func<ReadOnlySpan<byte>, string, bool> matches)
    {
        if (FindVerified(credentials) is { } name)
            return name;
        var user = Find(credentials);
        var password = credentials[(credentials.IndexOf((byte)':') + 1)..];
        // Compute a hash even for an unknown user, so that the response time does not reveal which names exist.
        if ((user?.Hash ?? _decoyHash) is not { } hash || !matches(password, hash) || user is null)
            return null;
        var digest = new byte[SHA256.HashSizeInBytes];
        ComputeDigest(credentials, digest);
        user.Verified = digest;
        return user.Name;
    }

    /// <summary>Returns a salted hash that identifies the credentials without revealing them.</summary>
    internal UInt128 Fingerprint(ReadOnlySpan<byte> credentials)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        ComputeDigest(credentials, digest);
        return BitConverter.ToUInt128(digest);
    }

    private User? Find(ReadOnlySpan<byte> credentials)
    {
        var colon = credentials.IndexOf((byte)':');
        if (colon < 0)
            return null;
        Span<char> name = stackalloc char[colon];
        Utf8.ToUtf16(credentials[..colon], name, out _, out var length);
        return _users.TryGetValue(name[..length], out var user) ? user : null;
    }

    private void ComputeDigest(ReadOnlySpan<byte> credentials, Span<byte> digest)
    {
        Span<byte> salted = stackalloc byte[_salt.Length + credentials.Length];
        _salt.CopyTo(salted);
        credentials.CopyTo(salted[_salt.Length..]);
        SHA256.HashData(salted, digest);
    }

    private sealed class User(byte[] name, string hash)
    {
        public volatile byte[]? Verified;

        public byte[] Name => name;

        public string Hash => hash;
    }
}
