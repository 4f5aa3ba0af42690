using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Authenticates to MySQL with mysql_native_password or with caching_sha2_password, the default since MySQL 8.0 (MySQL manual,
/// "Authentication Methods").
/// </summary>
internal sealed class MysqlLogin(ProbeConnection connection, MysqlPackets packets, string password)
{
    /// <summary>The initial method. The server may ask to switch to another.</summary>
    public const string Native = "mysql_native_password";

    private const string CachingSha2 = "caching_sha2_password";
    private const byte SwitchMethod = 0xfe;
    private const byte AuthMoreData = 1;
    private const byte FastAuthSuccess = 3;
    private const byte PerformFullAuth = 4;

    private readonly byte[] _password = Encoding.UTF8.GetBytes(password);

    /// <summary>The authentication data for the handshake response.</summary>
    public byte[] InitialResponse(ReadOnlySpan<byte> salt) => ScrambleNative(_password, salt);

    /// <summary>Completes authentication after the handshake response.</summary>
    /// <param name="reply">The server's reply to that response.</param>
    /// <returns>The server's final packet.</returns>
    /// <exception cref="ProbeFailure">The server requests an unsupported method or violates the protocol.</exception>
    public async Task<byte[]> RunAsync(byte[] reply, CancellationToken cancel)
    {
        if (reply[0] == SwitchMethod)
            reply = await ExchangeAsync(RespondToAuthSwitch(reply), cancel).ConfigureAwait(false);
        return reply switch
        {
            [AuthMoreData, FastAuthSuccess] => await packets.ReadAsync(cancel).ConfigureAwait(false),
            // This account has not logged in since the server started, so the server has no cached hash.
            [AuthMoreData, PerformFullAuth] when connection.TlsVersion.Length == 0 => throw ProbeFailure.Refused(
                "the server requests a cleartext password, which requires TLS"),
            [AuthMoreData, PerformFullAuth] => await ExchangeAsync([.. _password, 0], cancel).ConfigureAwait(false),
            _ => reply,
        };
    }

    private async Task<byte[]> ExchangeAsync(byte[] content, CancellationToken cancel)
    {
        await packets.SendAsync(content, cancel).ConfigureAwait(false);
        return await packets.ReadAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Responds to an authentication switch request: 0xfe, the method name, a zero, a new salt and a zero.</summary>
    private byte[] RespondToAuthSwitch(byte[] request)
    {
        var parts = Encoding.Latin1.GetString(request, 1, request.Length - 1).Split('\0', 2);
        var salt = Encoding.Latin1.GetBytes(parts[^1].TrimEnd('\0'));
        return parts[0] switch
        {
            Native => ScrambleNative(_password, salt),
            CachingSha2 => ScrambleSha2(_password, salt),
            var other => throw ProbeFailure.Refused($"unsupported authentication plugin {ProbeText.ToPrintable(other)}"),
        };
    }

    /// <summary>SHA1(password) XOR SHA1(salt + SHA1(SHA1(password))).</summary>
    private static byte[] ScrambleNative(byte[] password, ReadOnlySpan<byte> salt)
    {
        var hash = SHA1.HashData(password);
        return Xor(hash, SHA1.HashData([.. salt, .. SHA1.HashData(hash)]));
    }

    /// <summary>SHA256(password) XOR SHA256(SHA256(SHA256(password)) + salt).</summary>
    internal static byte[] ScrambleSha2(byte[] password, ReadOnlySpan<byte> salt)
    {
        var hash = SHA256.HashData(password);
        return Xor(hash, SHA256.HashData([.. SHA256.HashData(hash), .. salt]));
    }

    private static byte[] Xor(byte[] hash, byte[] mask)
    {
        for (var i = 0; i < hash.Length; i++)
            hash[i] ^= mask[i];
        return hash;
    }
}
